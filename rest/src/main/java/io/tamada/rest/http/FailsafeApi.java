package io.tamada.rest.http;

import io.tamada.core.failsafe.FailsafeState;
import io.tamada.core.member.MemberName;
import io.tamada.core.port.TimeSource;
import io.tamada.core.postgres.ProbeResultHolder;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.rest.RestServerSettings;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.control.AccessControl;
import io.tamada.rest.control.CommandResponse;
import io.tamada.rest.control.MemberAddresses;
import io.tamada.rest.document.ErrorDocument;
import io.tamada.rest.document.FailsafeDocument;
import java.net.InetAddress;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// `POST /failsafe`: a leader that has lost the store asks for this member's consent. What is said
/// here is hung up at the board; the loop obeys it.
///
/// Who may ask: where the API asks for a login, whoever has it; elsewhere whoever asks from the
/// address of a member, as the last view of the store or this member's own record names them.
/// Without any check, anybody in the network could put off a failover for ever.
public final class FailsafeApi {

    private final FailsafeState failsafeState;
    private final ProbeResultHolder probe;
    private final TimeSource time;
    private final Runnable asked;
    private final Supplier<RestServerSettings> settings;
    private final MemberAddresses addresses = new MemberAddresses();

    /// @param settings as they are now; a reload may change them.
    /// @param asked called after a consent was given, so that the loop takes note.
    public FailsafeApi(
            Supplier<RestServerSettings> settings,
            FailsafeState failsafeState,
            ProbeResultHolder probe,
            TimeSource time,
            Runnable asked) {
        this.failsafeState = failsafeState;
        this.probe = probe;
        this.time = time;
        this.asked = asked;
        this.settings = settings;
    }

    /// Returns null if the client may call `POST /failsafe`.
    @Nullable CommandResponse refusal(InetAddress from, @Nullable String authorization) {
        RestServerSettings.BasicAuth login = settings.get().login();
        if (login != null) {
            if (AccessControl.whyUnknown(login, authorization) != null) {
                CommandResponse refused = error(401, "a user name and a password are asked for");
                refused.headers().put("WWW-Authenticate", "Basic realm=\"tamada\"");
                return refused;
            }
        } else if (!addresses.include(failsafeState.terms().known().values(), from)) {
            return error(
                    403,
                    from.getHostAddress()
                            + " is not the address of a member (restapi.connect_address); configure"
                            + " restapi.authentication where members ask from other addresses");
        }
        return null;
    }

    CommandResponse post(String body) {
        MemberName leader = FailsafeDocument.leaderOf(body);
        if (leader == null) {
            return error(400, "the body is no JSON object with the leader's name");
        }
        if (failsafeState.terms().ttl() == null) {
            return disabled();
        }
        ProbeResultHolder.ProbeReading reading = probe.latest();
        ServerStatus status = reading == null ? null : reading.status();
        if (status != null && !status.inRecovery()) {
            return CommandResponse.ofMessage(500, LEADING);
        }
        return switch (failsafeState.requestAcknowledgement(leader, time.now())) {
            case FailsafeState.AcknowledgementResult.Accepted(var ttl) -> {
                failsafeState.setLeaderSlots(FailsafeDocument.slotsOf(body));
                asked.run();
                CommandResponse accepted =
                        CommandResponse.ofMessage(200, FailsafeDocument.ACCEPTED);
                accepted.headers().put(FailsafeDocument.TTL_HEADER, Long.toString(ttl.toMillis()));
                if (status != null) {
                    accepted.headers()
                            .put(
                                    FailsafeDocument.LSN_HEADER,
                                    Long.toString(status.position().value()));
                }
                yield accepted;
            }
            case FailsafeState.AcknowledgementResult.Leading() ->
                    CommandResponse.ofMessage(500, LEADING);
            case FailsafeState.AcknowledgementResult.OtherLeads(MemberName other) ->
                    CommandResponse.ofMessage(500, other + " is the leader");
            case FailsafeState.AcknowledgementResult.Disabled() -> disabled();
        };
    }

    private static final String LEADING = "Running as a leader";

    private static CommandResponse error(int status, String message) {
        return CommandResponse.json(status, ApiJson.text(ErrorDocument.of(message)));
    }

    private static CommandResponse disabled() {
        return error(502, "failsafe mode is disabled, or cannot be recorded");
    }
}

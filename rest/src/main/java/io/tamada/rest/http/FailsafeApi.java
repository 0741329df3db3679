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

/// Serves `POST /failsafe`, with which a leader that cannot reach etcd requests this member's
/// acknowledgement. The acknowledgement is recorded in the shared failsafe state, and the HA loop
/// honors it.
///
/// If the API has a password, the client must present it. Otherwise, the client must have the
/// address of a member, according to the last state read from etcd or to this member's own record.
/// Without a check, anyone on the network could postpone a failover indefinitely.
public final class FailsafeApi {

    private final FailsafeState failsafeState;
    private final ProbeResultHolder probe;
    private final TimeSource time;
    private final Runnable asked;
    private final Supplier<RestServerSettings> settings;
    private final MemberAddresses addresses = new MemberAddresses();

    /// @param settings the current settings; a reload may change them.
    /// @param asked called after an acknowledgement, so that the HA loop notices it.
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
                CommandResponse refused = error(401, "a valid user name and password are required");
                refused.headers().put("WWW-Authenticate", "Basic realm=\"tamada\"");
                return refused;
            }
        } else if (!addresses.include(failsafeState.terms().known().values(), from)) {
            return error(
                    403,
                    from.getHostAddress()
                            + " is not the address of a member (restapi.connect_address); configure"
                            + " restapi.authentication if members connect from other addresses");
        }
        return null;
    }

    CommandResponse post(String body) {
        MemberName leader = FailsafeDocument.leaderOf(body);
        if (leader == null) {
            return error(400, "the body must be a JSON object with the leader's name");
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
        return error(502, "failsafe mode is disabled, or the acknowledgement cannot be recorded");
    }
}

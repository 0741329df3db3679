package io.tamada.features.pooler;

import io.tamada.command.MemberApi;
import io.tamada.core.member.Member;
import io.tamada.postgres.pooler.PgBouncerRelease;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// One pooler of a member, as its agent reports it.
///
/// @param status null if the agent does not respond or does not support poolers, as with Patroni
///     and older Tamada releases.
record MemberPooler(Member member, PoolerAccess access, @Nullable PoolStatus status) {

    static List<MemberPooler> query(MemberApi api, List<Member> members) {
        return members.stream()
                .flatMap(member ->
                        Stream.of(PoolerAccess.values())
                                .map(access ->
                                        new MemberPooler(
                                                member,
                                                access,
                                                PoolStatus.parse(
                                                        api.get(member, access.path()).text()))))
                .toList();
    }

    /// Returns one line for each member that could not run its poolers. A member that does not
    /// answer, or runs a release without this check, is not listed.
    static List<String> missingRequirements(MemberApi api, List<Member> members) {
        List<String> missing = new ArrayList<>();
        for (Member member : members.stream().filter(Member::isTamada).toList()) {
            JsonNode answer =
                    api.send(member, "POST", "/pooler", "{\"step\": \"requirements\"}").json();
            if (answer != null && answer.hasNonNull("missing")) {
                missing.add(member.name() + ": " + answer.path("missing").asString(""));
            }
        }
        return missing;
    }

    static List<String> warnings(List<MemberPooler> poolers) {
        List<PoolStatus> statuses =
                poolers.stream().map(MemberPooler::status).filter(Objects::nonNull).toList();
        List<String> warnings = new ArrayList<>();
        statuses.forEach(status -> warnings.addAll(status.warnings()));
        String mixed =
                PgBouncerRelease.incompatibility(
                        statuses.stream().map(PoolStatus::version).toList());
        if (mixed != null) {
            warnings.add(mixed);
        }
        return warnings.stream().distinct().toList();
    }

    String name() {
        return member.name() + " " + access.label() + " pooler";
    }

    boolean isIn(PoolStatus.PoolState state) {
        return status != null && status.state() == state && status.trouble().isEmpty();
    }

    String problem() {
        return status == null
                ? "its agent is not responding, or does not support poolers"
                : status.trouble();
    }

    long clients() {
        return status == null ? 0 : status.clients();
    }
}

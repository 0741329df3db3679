package io.tamada.cli.common;

import io.tamada.agent.pooler.PoolStatus;
import io.tamada.core.member.Member;
import io.tamada.rest.PoolerApi;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One pooler of a member, as its agent tells it.
///
/// @param status null where the agent does not answer, or runs no poolers: a Patroni, an older
///     Tamada.
public record MemberPooler(Member member, PoolerApi.Access access, @Nullable PoolStatus status) {

    public static List<MemberPooler> ask(MemberApi api, List<Member> members) {
        return members.stream()
                .flatMap(
                        member ->
                                Stream.of(PoolerApi.Access.values())
                                        .map(
                                                access ->
                                                        new MemberPooler(
                                                                member,
                                                                access,
                                                                PoolStatus.parse(
                                                                        api.get(
                                                                                        member,
                                                                                        access
                                                                                                .path())
                                                                                .text()))))
                .toList();
    }

    public static List<String> warnings(List<MemberPooler> poolers) {
        return poolers.stream()
                .flatMap(
                        pooler ->
                                pooler.status == null
                                        ? Stream.empty()
                                        : pooler.status.warnings().stream())
                .distinct()
                .toList();
    }

    public String name() {
        return member.name() + " " + access.word() + " pooler";
    }

    public boolean isIn(PoolStatus.State state) {
        return status != null && status.state() == state && status.trouble().isEmpty();
    }

    public String trouble() {
        return status == null ? "its agent does not answer, or knows no poolers" : status.trouble();
    }

    public long clients() {
        return status == null ? 0 : status.clients();
    }
}

package io.tamada.command;

import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import io.tamada.core.member.MemberRole;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/// The values of `--role`.
public enum RoleChoice {
    LEADER,
    PRIMARY,
    STANDBY_LEADER,
    REPLICA,
    STANDBY,
    ANY;

    private static final Comparator<Member> BY_NAME =
            Comparator.comparing(member -> member.name().value());

    public String label() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /// The values for help and completion.
    public static final class RoleCandidates implements Iterable<String> {
        @Override
        public Iterator<String> iterator() {
            return Stream.of(values()).map(RoleChoice::label).iterator();
        }
    }

    public static final class RoleConverter implements ITypeConverter<RoleChoice> {
        @Override
        public RoleChoice convert(String text) {
            String word = text.equals("master") ? "primary" : text.replace('_', '-');
            for (RoleChoice choice : values()) {
                if (choice.label().equals(word)) {
                    return choice;
                }
            }
            throw new TypeConversionException(
                    "found '"
                            + text
                            + "', expected one of "
                            + String.join(", ", new RoleCandidates()));
        }
    }

    /// Returns the members that have this role, sorted by name.
    public List<Member> among(ClusterView view) {
        Member leader = view.leaderMember();
        return switch (this) {
            case ANY -> view.members().stream().sorted(BY_NAME).toList();
            case REPLICA, STANDBY ->
                    view.members().stream()
                            .filter(member -> !member.equals(leader))
                            .sorted(BY_NAME)
                            .toList();
            case LEADER -> leader == null ? List.of() : List.of(leader);
            case PRIMARY ->
                    leader == null || leader.role() == MemberRole.STANDBY_LEADER
                            ? List.of()
                            : List.of(leader);
            case STANDBY_LEADER ->
                    leader == null || leader.role() == MemberRole.PRIMARY
                            ? List.of()
                            : List.of(leader);
        };
    }

    /// Returns whether a server with this role is in recovery, or null if the role allows both.
    public @Nullable Boolean inRecovery() {
        return switch (this) {
            case ANY, LEADER -> null;
            case PRIMARY -> false;
            case REPLICA, STANDBY, STANDBY_LEADER -> true;
        };
    }

    /// Selects one member by name or by role. If neither is given, it selects the leader.
    public static @Nullable Member pick(
            ClusterView view, @Nullable RoleChoice role, @Nullable String member)
            throws DcsOptions.CommandException {
        if (member == null) {
            return (role == null ? LEADER : role).among(view).stream().findFirst().orElse(null);
        }
        if (role != null) {
            throw new DcsOptions.CommandException(
                    1, "--role and --member are mutually exclusive options");
        }
        return view.member(member);
    }
}

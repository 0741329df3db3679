package io.tamada.command;

import io.tamada.config.DcsSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base class of the commands that change something through the REST API of the members.
public abstract class ControlCommand extends DcsCommand {

    @Option(
            names = {"-y", "--yes"},
            description = "Do not prompt for confirmation or for missing values.")
    private boolean yes;

    /// This is patronictl's option. It implies `--yes`, and for some commands an override too.
    @Option(names = "--force", hidden = true)
    protected boolean force;

    /// The cluster that a command acts on, and the client for its members.
    public record ClusterContext(
            String scope, DcsSettings settings, MemberApi api, ClusterView view) {

        public @Nullable Member leader() {
            return view.leaderMember();
        }

        public Member member(String name) throws DcsOptions.CommandException {
            Member member = view.member(name);
            if (member == null) {
                throw new DcsOptions.CommandException(1, "No " + name + " among provided members");
            }
            return member;
        }

        /// Reads the current state of the cluster.
        public ClusterView refresh() throws DcsOptions.CommandException {
            return DcsOptions.read(settings, scope).view();
        }

        public boolean isPaused() {
            return view.config() != null && view.config().pause();
        }

        /// Returns all members, the leader first, because the others learn of the leader's changes.
        public List<Member> everybody() {
            Member leader = leader();
            List<Member> all = new ArrayList<>(view.members());
            if (leader != null) {
                all.remove(leader);
                all.addFirst(leader);
            }
            return all;
        }
    }

    /// Sends the request to one member after another until one responds, and warns about each
    /// member that does not.
    protected MemberApi.MemberApiResponse sendToAny(
            ClusterContext place, List<Member> members, String method, String path, String body) {
        return place.api().sendToAny(members, method, path, body, this::warn);
    }

    protected ClusterContext place(DcsOptions store, @Nullable String named)
            throws DcsOptions.CommandException {
        DcsSettings settings = store.settings();
        String scope = DcsOptions.scope(named, settings);
        ClusterView view = DcsOptions.read(settings, scope).view();
        if (view.members().isEmpty()) {
            throw new DcsOptions.CommandException(
                    1, scope + " cluster doesn't have any members" + memberHint(settings, scope));
        }
        return new ClusterContext(scope, settings, new MemberApi(settings), view);
    }

    /// Returns the option with which this command selects a member, or null if it has none.
    protected @Nullable String memberOptionName() {
        return null;
    }

    /// Returns a hint if the supposed cluster name is the name of a member of the configured
    /// cluster, and otherwise an empty string.
    private String memberHint(DcsSettings settings, String name) {
        String option = memberOptionName();
        String hint = option == null ? null : MemberNameHint.find(settings, name);
        if (hint == null) {
            return "";
        }
        return "\nThe first argument is the name of a cluster, but %s. To select that member, use %s %s"
                .formatted(hint, option, name);
    }

    protected void showTopology(ClusterContext place) throws DcsOptions.CommandException {
        print("Current cluster topology\n");
        printTable(place);
    }

    protected void printTable(ClusterContext place) throws DcsOptions.CommandException {
        print(
                new MemberRows(DcsOptions.read(place.settings(), place.scope()))
                        .write(OutputFormat.PRETTY, false));
    }

    /// Prints the table of all members, then returns those that have the role and, if `names` is
    /// not empty, one of the names.
    protected List<Member> members(ClusterContext place, RoleChoice role, List<String> names)
            throws DcsOptions.CommandException {
        List<Member> having = role.among(place.view());
        if (having.isEmpty() && names.isEmpty()) {
            throw new DcsOptions.CommandException(
                    1, place.scope() + " cluster doesn't have any members");
        }
        printTable(place);
        List<Member> members =
                having.stream()
                        .filter(one -> names.isEmpty() || names.contains(one.name().value()))
                        .toList();
        if (members.isEmpty()) {
            throw new DcsOptions.CommandException(
                    1, "No " + role.label() + " among provided members");
        }
        return members;
    }

    protected void confirm(String action, List<Member> members) throws DcsOptions.CommandException {
        confirm(
                "Are you sure you want to %s members %s?".formatted(action, names(members)),
                "Aborted " + action);
    }

    protected static String names(List<Member> members) {
        return String.join(", ", members.stream().map(member -> member.name().value()).toList());
    }

    protected boolean prompts() {
        return !yes && !force;
    }

    /// Prompts for confirmation unless `--yes` is given, and aborts the command if it is declined.
    ///
    /// @param no the error message for that case.
    protected void confirm(String question, String no) throws DcsOptions.CommandException {
        if (prompts() && !dialogue().confirm(question)) {
            throw new DcsOptions.CommandException(1, no);
        }
    }

    /// @return whether the request succeeded.
    protected boolean report(String action, Member member, MemberApi.MemberApiResponse answer) {
        print(
                (answer.isSuccess()
                                ? "Success: %s for member %s".formatted(action, member.name())
                                : failed(action, member, answer))
                        + "\n");
        return answer.isSuccess();
    }

    protected static String failed(
            String action, Member member, MemberApi.MemberApiResponse answer) {
        return "Failed: %s for member %s, status code=%d, (%s)"
                .formatted(action, member.name(), answer.status(), answer.text());
    }
}

package io.tamada.command;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.tamada.config.StoreSettings;
import io.tamada.core.cluster.ClusterView;
import io.tamada.core.member.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/// The base class of the commands that change something through the REST API of the members.
public abstract class ControlCommand extends StoreCommand {

    private static final ObjectMapper JSON = new ObjectMapper();

    @Option(
            names = {"--force"},
            description = "Ask nothing.")
    protected boolean force;

    /// The cluster that a command acts on, and the client for its members.
    public record Place(String scope, StoreSettings settings, MemberApi api, ClusterView view) {

        public @Nullable Member leader() {
            return view.leaderMember();
        }

        public Member member(String name) throws StoreOptions.Failure {
            Member member = view.member(name);
            if (member == null) {
                throw new StoreOptions.Failure(1, "No " + name + " among provided members");
            }
            return member;
        }

        /// Reads the current state of the cluster.
        public ClusterView look() throws StoreOptions.Failure {
            return ControlCommand.look(settings, scope);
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
    protected MemberApi.Answer askAny(
            Place place, List<Member> members, String method, String path, String body) {
        return place.api().askAny(members, method, path, body, this::warn);
    }

    protected Place place(StoreOptions store, @Nullable String named) throws StoreOptions.Failure {
        StoreSettings settings = store.settings();
        String scope = StoreOptions.scope(named, settings);
        ClusterView view = look(settings, scope);
        if (view.members().isEmpty()) {
            throw new StoreOptions.Failure(1, scope + " cluster doesn't have any members");
        }
        return new Place(scope, settings, new MemberApi(settings), view);
    }

    protected void showTopology(Place place) throws StoreOptions.Failure {
        print("Current cluster topology\n");
        printTable(place);
    }

    protected void printTable(Place place) throws StoreOptions.Failure {
        print(
                new MemberRows(StoreOptions.read(place.settings(), place.scope()))
                        .write(Format.PRETTY, false));
    }

    private static ClusterView look(StoreSettings settings, String scope)
            throws StoreOptions.Failure {
        return StoreOptions.read(settings, scope).view();
    }

    /// Prints the table of all members, then returns those that have the role and, if `names` is
    /// not empty, one of the names.
    protected List<Member> members(Place place, RoleChoice role, List<String> names)
            throws StoreOptions.Failure {
        List<Member> having = role.among(place.view());
        if (having.isEmpty() && names.isEmpty()) {
            throw new StoreOptions.Failure(1, place.scope() + " cluster doesn't have any members");
        }
        printTable(place);
        List<Member> members =
                having.stream()
                        .filter(one -> names.isEmpty() || names.contains(one.name().value()))
                        .toList();
        if (members.isEmpty()) {
            throw new StoreOptions.Failure(1, "No " + role.word() + " among provided members");
        }
        return members;
    }

    protected void confirm(String action, List<Member> members) throws StoreOptions.Failure {
        confirm(
                "Are you sure you want to %s members %s?".formatted(action, names(members)),
                "Aborted " + action);
    }

    protected static String names(List<Member> members) {
        return String.join(", ", members.stream().map(member -> member.name().value()).toList());
    }

    /// Prompts for confirmation unless `--force` is given, and aborts the command if it is
    /// declined.
    ///
    /// @param no the error message for that case.
    protected void confirm(String question, String no) throws StoreOptions.Failure {
        if (!force && !dialogue().confirm(question)) {
            throw new StoreOptions.Failure(1, no);
        }
    }

    protected static String json(Map<String, ?> fields) {
        try {
            return JSON.writeValueAsString(fields);
        } catch (JsonProcessingException impossible) {
            throw new IllegalStateException("a map of scalars always has a JSON form", impossible);
        }
    }

    /// @return whether the request succeeded.
    protected boolean report(String action, Member member, MemberApi.Answer answer) {
        print(
                (answer.isGood()
                                ? "Success: %s for member %s".formatted(action, member.name())
                                : failed(action, member, answer))
                        + "\n");
        return answer.isGood();
    }

    protected static String failed(String action, Member member, MemberApi.Answer answer) {
        return "Failed: %s for member %s, status code=%d, (%s)"
                .formatted(action, member.name(), answer.status(), answer.text());
    }
}

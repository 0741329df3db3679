package io.tamada.chaos.cluster.comparison;

import io.tamada.chaos.cluster.comparison.Expected.Against;
import io.tamada.chaos.cluster.comparison.Expected.With;
import java.lang.module.ModuleDescriptor.Version;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Lists the intentional differences from Patroni, each under the bold title of its paragraph in
/// docs/reference/patroni-differences.md.
final class ExpectedDifferences {

    private static final String ANY_STEP = ".*";
    private static final String READ = ".* (GET|HEAD|OPTIONS) ";
    private static final String STATE_ONLY = READ + "/(liveness|readiness).*";

    private final List<Expected> all = new ArrayList<>();
    private String row = "";
    private Against against = Against.ANY;
    private With with = With.ANY;

    private ExpectedDifferences() {}

    static List<Expected> beside(Version patroni) {
        return all().stream().filter(each -> each.against().covers(patroni)).toList();
    }

    static List<Expected> all() {
        ExpectedDifferences list = new ExpectedDifferences();
        list.documents();
        list.versions();
        list.paths();
        list.refusals();
        list.replication();
        list.ownCommands();
        return List.copyOf(list.all);
    }

    private ExpectedDifferences row(String title) {
        return row(title, Against.ANY, With.ANY);
    }

    private ExpectedDifferences row(String title, Against patroni, With operator) {
        row = title;
        against = patroni;
        with = operator;
        return this;
    }

    private ExpectedDifferences expect(String steps, String... differences) {
        for (String difference : differences) {
            add(steps, difference, true);
        }
        return this;
    }

    /// Lists a difference that depends on timing, and so does not appear in every run.
    private ExpectedDifferences permit(String steps, String difference) {
        add(steps, difference, false);
        return this;
    }

    private void add(String steps, String difference, boolean required) {
        all.add(
                new Expected(
                        row,
                        against,
                        with,
                        Pattern.compile(steps),
                        Pattern.compile(difference),
                        required));
    }

    private void documents() {
        row("Additional fields and metrics")
                .expect(READ + ".*", "\\+ \\.tamada\\..*")
                // The rejoin stage is shown for a while after a standby has joined.
                .permit(READ + "/cluster.*", "\\+ \\.members\\[]\\.rejoin\\..*")
                .expect(
                        READ + "/metrics.*",
                        "\\+ TYPE tamada_.*",
                        "\\+ tamada_.*",
                        "\\+ (TYPE )?postgresql_.*",
                        "\\+ (TYPE )?patroni_(master|patroni_version|cluster_leader|failover_(count|priority)|failsafe_(member|mode_enabled))\\b.*");
        row("Additional fields and metrics", Against.BELOW_4_1, With.ANY)
                .expect(
                        READ + "/cluster.*",
                        "\\+ \\.members\\[]\\.(receive_|replay_)?lsn string",
                        "\\+ \\.members\\[]\\.(receive|replay)_lag number")
                .expect(READ + "/metrics.*", "\\+ (TYPE )?patroni_postgres_state.*");
        row("`/liveness` and `/readiness`")
                .expect(STATE_ONLY, "type none -> application/json", "\\+ \\..*");
        row("Content type of `/metrics`")
                .expect(
                        READ + "/metrics.*",
                        "type (text/plain|none) -> text/plain; version=0.0.4; charset=utf-8");
        row("HEAD and OPTIONS requests")
                .expect(".* (HEAD|OPTIONS) .*", "type none -> application/json")
                .expect(
                        ".* (HEAD|OPTIONS) /(liveness|readiness|patroni|cluster|history|config"
                                + "|metrics)",
                        "status 503 -> 200")
                .expect(".* (HEAD|OPTIONS) /failsafe", "status 503 -> 502");
    }

    /// What differs between the versions of Patroni itself.
    private void versions() {
        row("Patroni version", Against.BELOW_4, With.ANY)
                .expect(
                        READ + ".*",
                        "- \\.role = \"master\"",
                        "\\+ \\.role = \"primary\"",
                        "\\+ \\.patroni\\.name = \"node\\d\"",
                        "\\+ \\.replication_state = \"streaming\"")
                .expect(
                        READ + "/cluster.*",
                        "\\+ \\.scope = \"compared\"",
                        "\\+ \\.members\\[]\\.state = \"streaming\"")
                .expect(
                        "pending restart: .* GET /(patroni|primary|cluster).*",
                        "\\+ \\.(members\\[]\\.)?pending_restart_reason\\..*")
                .expect(
                        READ + "/metrics.*",
                        "- patroni_.*\\{scope,}",
                        "\\+ patroni_.*\\{scope,name,}",
                        "\\+ TYPE patroni_(postgres_(streaming|in_archive_recovery)"
                                + "|quorum_standby) gauge")
                .expect(READ + "/read-only-quorum", "status 200 -> 503")
                .expect(
                        ".* POST /restart .*\"role\":\"nonsense\".*",
                        "- PostgreSQL role should be either primary or replica",
                        "\\+ PostgreSQL role should be either primary, standby_leader, or replica")
                .expect(
                        ".* POST /switchover .*\"leader\":\"node1\",\"candidate\":\"node1\".*",
                        "status 503 -> 400",
                        "- Switchover failed",
                        "\\+ Switchover target and source are the same")
                .expect(
                        ".* POST /failover .*\"scheduled_at\".*",
                        "- Scheduled failover is possible only from a specific leader",
                        "\\+ Failover can't be scheduled");
        row("Patroni version", Against.BELOW_4, With.PATRONICTL)
                .expect(
                        "leading: failover compared --force --candidate node1",
                        "- .* Successfully failed over to \"node1\"",
                        "\\+ .* Successfully switched over to \"node1\"");
        row("Patroni version", Against.FROM_4_1_4, With.ANY)
                .expect(
                        READ + "/metrics",
                        "- TYPE patroni_postgres_timeline gauge",
                        "\\+ TYPE patroni_postgres_timeline counter");
        row("Patroni version")
                .expect(
                        ".* version compared.*",
                        "- node\\d: Patroni [34]\\..*",
                        "\\+ node\\d: Patroni 4\\.1\\.0 PostgreSQL.*");
    }

    private void paths() {
        String unknown = ".* [A-Z]+ /(nonsense|x-primary-y|replica/x)( .*)?";
        row("Unknown paths")
                .expect(
                        unknown,
                        "status (503|200|501) -> 404",
                        "- \\..*",
                        "- an error page",
                        "\\+ \\.error string",
                        "type text/html;charset=utf-8 -> application/json");
        String verbs = ".* (POST /|PUT /primary|DELETE /config|DELETE /failover)( .*)?";
        row("Unsupported HTTP methods")
                .expect(
                        verbs,
                        "status 501 -> 405",
                        "- an error page",
                        "\\+ \\.error .*",
                        "type text/html;charset=utf-8 -> application/json")
                .expect(
                        ".* GET /(switchover|restart)",
                        "status 503 -> 405",
                        "- \\..*",
                        "\\+ \\.error string");
    }

    private void refusals() {
        String malformed = ".* (PATCH|PUT|POST) /(config|switchover|failover|restart)( .*)?";
        row("Malformed requests")
                .expect(
                        malformed,
                        "type text/html;charset=utf-8 -> text/html",
                        "- an error page",
                        "\\+ the body must be a JSON object",
                        "\\+ the body is not a JSON object",
                        "\\+ the body contains no settings")
                .expect(
                        ".* POST /(switchover|failover) \\{}",
                        "\\+ (Switchover|Failover) could be performed only .*")
                .expect(
                        ".* (GET|POST) /failsafe.*",
                        "type text/html;charset=utf-8 -> application/json",
                        "- an error page",
                        "\\+ \\.error string")
                .expect(".* node2 POST /failsafe", "status 411 -> 400");
        row("Parameters with which the server would not start")
                .expect(
                        ".* PATCH /config .*\"lots\".*",
                        "status 200 -> 422",
                        "type application/json -> text/html",
                        "- \\..*",
                        "\\+ postgresql\\.parameters\\.work_mem: PostgreSQL would not start .*");
        row("A failover to the leader")
                .expect(
                        "leaders: node1 POST /failover \\{\"candidate\":\"node1\"}",
                        "status 503 -> 412",
                        "- Failover failed",
                        "\\+ failover is not possible: no good candidates have been found");
        row("Protected settings")
                .expect(
                        ".* PATCH /config .*archive_command.*",
                        "status 200 -> 403",
                        "type application/json -> text/html",
                        "- \\..*",
                        "\\+ postgresql\\.parameters\\.archive_command would run a command .*");
        row("More detailed messages")
                .expect(
                        ".* POST /restart .*\"postgres_version\":\"nonsense\".*",
                        "- Invalid PostgreSQL version: nonsense",
                        "\\+ Invalid PostgreSQL version: nonsense\\. The only .* X\\.Y or X")
                .expect(
                        "synchronous_mode true: .* POST /switchover .*\"nobody\".*",
                        "- candidate name does not match with sync_standby",
                        "\\+ candidate does not exists");
    }

    private void replication() {
        row("`synchronous_standby_names` in quorum mode", Against.FROM_4, With.ANY)
                .expect(
                        "synchronous_mode \"quorum\": node1 GET .*",
                        "- \\.replication\\[]\\.sync_state = \"quorum\"",
                        "\\+ \\.replication\\[]\\.sync_state = \"sync\"");
    }

    private void ownCommands() {
        row("Exit code of a refused request", Against.ANY, With.TAMADA)
                .expect(
                        "restarting: restart .*--(pg-version (9\\.5\\.1|nonsense)|scheduled 2001).*",
                        "status 0 -> 1",
                        "\\+ Error: restart failed on some members")
                .expect(
                        "(pausing|leading): (switchover|failover) .*",
                        "status 0 -> 1",
                        "- (Switchover|Failover) failed, details: .*",
                        "\\+ Error: (Switchover|Failover) failed, details: .*");
        row("More detailed messages", Against.ANY, With.TAMADA)
                .expect(
                        "restarting: restart compared node2 --force --pending",
                        "\\+ No member has a pending restart")
                .expect(
                        "restarting: restart compared node2 --force --pg-version nonsense",
                        "- Error: Invalid PostgreSQL version: nonsense",
                        "\\+ Failed: restart for member node2, status code=400, .*")
                .expect(
                        "leading: switchover nosuch --force",
                        "- .*",
                        "\\+ Error: nosuch cluster doesn't have any members")
                .expect(
                        "removing: remove (compared|gone).*",
                        "\\+ warning: this also deletes the secret store, .*")
                .expect(
                        "asking: query .*SELECT nonsense.*",
                        "\\+ warning: ERROR: column \"nonsense\" does not exist.*")
                .expect(
                        ".* --scheduled nonsense",
                        "- Error: Unable to parse scheduled .* format \\(e\\.g\\. ISO 8601\\)",
                        "\\+ Error: Unable to parse scheduled .* format, such as .*")
                .expect(
                        "leading: failover compared --force --candidate node1",
                        "\\+ warning: Acknowledged commits may be lost, because .*");
        row("Optional cluster name", Against.ANY, With.TAMADA)
                // The command asks for a confirmation, and its input is empty.
                .expect("restarting: reload", "status 2 -> 1", "[-+].*");
        row("`version`", Against.ANY, With.TAMADA)
                .expect("looking: version.*", "- patronictl version .*", "\\+ tamada .*");
        String lag = "(Lag in MB|(Receive |Replay )?(LSN|Lag))";
        row("Patroni version", Against.FROM_4_1_4, With.TAMADA)
                .expect(
                        "restarting: (restart|reload) .*",
                        "- Error: No '(any|replica)' among provided members",
                        "\\+ Error: No (any|replica) among provided members");
        row("Patroni version", Against.BELOW_4_1, With.TAMADA)
                .expect(
                        ".*: .*",
                        "[-+] column " + lag,
                        "[-+] cell (\\+ )?node\\d " + lag + ": .*",
                        "[-+] \\[]\\." + lag + " = .*",
                        "[-+] Cluster\tMember\t.*\tTL\t.*Lag.*",
                        "[-+] compared\tnode\\d\t.*")
                .expect("looking: list -f yaml", "[-+]   " + lag + ": .*");
        row("Usage errors", Against.ANY, With.TAMADA)
                .expect(
                        "(looking|asking|restarting|removing): (nonsense|list --nonsense"
                                + "|dsn -r nonsense|query|query -f .*|flush .* nonsense .*"
                                + "|remove)",
                        "[-+].*")
                .expect(
                        "configuration: edit-config --apply nosuch.yml --force",
                        "status 1 -> 2",
                        "- .*",
                        "\\+ Error: nosuch.yml: found no readable file, .*");
        row("Patroni version", Against.BELOW_4, With.TAMADA)
                .expect(
                        "restarting: restart compared node2 --force --pending",
                        "- Failed: restart for member node2, status code=503, .*")
                .expect(
                        "leading: (switchover|failover) compared .*--candidate (nobody|node1) .*",
                        "- Error: Member nobody does not exist in cluster compared",
                        "\\+ Error: Member nobody does not exist in cluster compared or is .*")
                .expect(
                        "leading: (switchover|failover) compared .*--candidate node1 --force",
                        "- Error: (Switchover|Failover) target and source are the same\\.",
                        "\\+ Error: Member node1 is already the leader of cluster compared")
                .expect(
                        ANY_STEP,
                        "- table Cluster: \\w+",
                        "\\+ table Cluster: \\w+ \\(\\w+\\)",
                        "[-+] cell (\\+ )?node\\d State: (running|streaming)",
                        "\\+ column Pending restart reason",
                        "[-+] \\[]\\.State = \"(running|streaming)\"",
                        "[-+] compared\\t.*")
                .expect("looking: list -f yaml", "[-+]   State: (running|streaming)")
                .expect(
                        "pending restart: .*",
                        "[-+] Cluster\tMember\t.*",
                        "\\+ cell (\\+ )?node\\d Pending restart reason: .*",
                        "\\+ \\[]\\.Pending restart reason = .*");
    }
}

package io.tamada.cli.doctor;

import io.tamada.command.MemberApi;
import io.tamada.core.member.Member;
import io.tamada.features.api.Diagnosis;
import io.tamada.rest.control.TrialStartCheck;
import java.util.List;
import java.util.Map;

/// Asks each member whether its server would start again, and which parameters it omits.
record StartChecks(Diagnosis diagnosis) {

    /// @param reported earlier answers; members that are unreachable or run Patroni are skipped.
    void run(MemberApi api, List<Member> members, Map<String, MemberChecks.MemberReport> reported) {
        for (Member member : members) {
            MemberChecks.MemberReport earlier = reported.get(member.name().value());
            if (earlier != null && earlier.why() != null) {
                report(member.name().value(), api.send(member, "POST", TrialStartCheck.PATH, "{}"));
            }
        }
    }

    void report(String member, MemberApi.MemberApiResponse answer) {
        if (answer.status() == 404) {
            // An older release has no start check.
            return;
        }
        String about = member + ", next start";
        TrialStartCheck.TrialStartResult result =
                TrialStartCheck.TrialStartResult.parse(answer.text());
        if (result == null || result.error() != null) {
            diagnosis.warn(
                    about,
                    "not checked: " + (result == null ? answer.text().strip() : result.error()),
                    answer.status() == 401 || answer.status() == 403
                            ? "run tamada doctor on a node, or with the credentials of the REST API"
                            : "");
        } else if (result.fails()) {
            result.problems()
                    .forEach(problem ->
                            diagnosis.fail(
                                    about,
                                    "PostgreSQL would not start: " + problem,
                                    "fix this before the server stops"));
        } else {
            diagnosis.ok(about, "the trial start found no problem");
        }
        for (String reason : result == null ? List.<String>of() : result.ignored()) {
            diagnosis.warn(
                    member + ", parameters",
                    "a setting has no effect: " + reason,
                    "correct or remove it with tamada config edit, or in that member's configuration file");
        }
    }
}

package io.tamada.features.health;

import io.tamada.core.text.Quoting;
import io.tamada.features.api.Diagnosis;
import io.tamada.features.api.Diagnosis.Grade;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The results of one member's health checks.
///
/// @param checkedAt when PostgreSQL was last queried; absent while the server is not running.
record HealthReport(String member, @Nullable Instant checkedAt, List<HealthFinding> findings) {

    static final String PATH = "/v1/health";
    static final String DETAILS_PATH = PATH + "/details";

    /// One result of a check.
    ///
    /// @param check the subject, such as `sequences`.
    /// @param summary what was found. It names no database, table, role or prepared transaction.
    /// @param detail the affected objects; absent without a login.
    /// @param remedy what the operator should do; absent if there is nothing to do.
    /// @param command the shell command that carries out the remedy; absent without a login.
    record HealthFinding(
            String check,
            Grade grade,
            String summary,
            @Nullable String detail,
            @Nullable String remedy,
            @Nullable String command) {

        static HealthFinding ok(String check, String summary) {
            return new HealthFinding(check, Grade.OK, summary, null, null, null);
        }

        static HealthFinding problem(String check, Grade grade, String summary, String remedy) {
            return new HealthFinding(check, grade, summary, null, remedy, null);
        }

        HealthFinding withDetail(@Nullable String text) {
            return new HealthFinding(
                    check,
                    grade,
                    summary,
                    text == null ? null : Quoting.printable(text),
                    remedy,
                    command);
        }

        HealthFinding withCommand(@Nullable String line) {
            return new HealthFinding(check, grade, summary, detail, remedy, line);
        }

        /// The command ends the line, so that it is easy to copy.
        Diagnosis.DoctorFinding forDoctor(String prefix) {
            return new Diagnosis.DoctorFinding(
                    grade,
                    prefix + check,
                    detail == null ? summary : summary + " (" + detail + ")",
                    Objects.requireNonNullElse(remedy, "")
                            + (command == null ? "" : "; run: " + command));
        }
    }

    HealthReport withoutNames() {
        return new HealthReport(
                member,
                checkedAt,
                findings.stream().map(it -> it.withDetail(null).withCommand(null)).toList());
    }
}

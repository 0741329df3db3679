package io.tamada.dcs.codec;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.cluster.ConfigChange.ChangedSetting;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class ExportFilterTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    ttl                                      | 30    | 20           | from 30 to 20
                    postgresql.parameters.log_line_prefix    |       | "%m %p"      | from unset to "%m %p"
                    postgresql.parameters.auto_explain.limit | "5s"  | "1min"       | from "5s" to "1min"
                    postgresql.parameters.archive_command    |       | "K=hush go"  | was set
                    postgresql.parameters.Archive_Command    | "a"   | "hush"       | was changed
                    standby_cluster.restore_command          | "hush"|              | was removed
                    postgresql.parameters.app.signing        |       | "hush"       | was set
                    postgresql.wal_g.option                  |       | 123456       | was set
                    tamada.mirror                            |       | "s3://hush"  | was set
                    postgresql.pg_hba                        |       | ["local hu…  | was set
                    postgresql.parameters_replica.work_mem   |       | "8MB"        | from unset to "8MB"
                    postgresql.parameters_primary.app.signing|       | "hush"       | was set
                    postgresql.pg_hba_replica | [] | ["host all all all ldap x=hush"] | from [] to ["host all all all ldap x=***"]
                    postgresql.pg_hba | [] | ["host all all all radius radiusservers=a x=hush"] | from [] to ["host all all all radius radiusservers=***"]
                    """)
    void anEventNamesASensitiveSettingWithoutItsValue(
            String path, @Nullable String from, @Nullable String to, String expected) {
        String reason = ExportFilter.change(new ChangedSetting(path, from, to));
        assertThat(reason).isEqualTo(path + " " + expected);
        assertThat(ExportFilter.text(reason)).isEqualTo(reason);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    The failed archive command was: K=hush push 01      | The failed archive command was: ***
                    parameter "restore_command" changed to "get hush"   | parameter "restore_command" changed to ***
                    ALTER SYSTEM SET archive_command = 'push hush'      | ALTER SYSTEM SET archive_command = ***
                    restore_command "get hush": exit code 127           | restore_command ***
                    a.archive_command from unset to "push hush"         | a.archive_command from ***
                    cannot reach https://chat.example/T0/hush today     | cannot reach https://*** today
                    cannot reach https://hush.example                   | cannot reach https://***
                    asked https://10.0.0.1:8008/patroni, which is down  | asked https://10.0.0.1:8008/patroni, which is down
                    archive_command has failed for 01: exit code 1      | archive_command has failed for 01: exit code 1
                    """)
    void messagesLoseQuotedCommandsAndUrls(String message, String expected) {
        assertThat(ExportFilter.text(message)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "STATEMENT:  ALTER ROLE app PASSWORD\n\t  'a hush'",
                "STATEMENT:  ALTER ROLE app PASSWORD 'it''s hush'",
                "STATEMENT:  ALTER ROLE app PASSWORD E'a hush'",
                "ERROR:  syntax error at or near \"hush\"\n[7] STATEMENT:  ALTER ROLE app PASSWORD hush",
                "2026-01-01 10:00:00.000 UTC,\"app\",\"ALTER ROLE app PASSWORD\n\n'a hush'\""
            })
    void aReportMasksAWholeEntryOfTheLogAndKeepsTheNextOne(String entry) {
        String next = "\n2026-01-01 10:00:01.000 UTC,the next entry";
        assertThat(ExportFilter.text(entry + next)).doesNotContain("hush").endsWith(next);
    }
}

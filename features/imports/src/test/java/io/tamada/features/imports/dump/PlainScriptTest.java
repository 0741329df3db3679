package io.tamada.features.imports.dump;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tamada.features.imports.model.DatabaseLocale;
import io.tamada.features.imports.model.ImportMethod;
import io.tamada.features.imports.model.SamplePlans;
import io.tamada.features.imports.model.SourceExtension;
import io.tamada.rest.api.ProblemException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PlainScriptTest {

    private static final String HEADER =
            "-- Name: x; Type: ACL; Schema: public; Owner: app\nALTER TABLE x OWNER TO y;\n\\connect other\n";

    @TempDir private Path directory;

    private PlainScript script(String body) throws IOException {
        return new PlainScript(
                Files.writeString(
                        directory.resolve("dump.sql"),
                        "-- PostgreSQL database dump\n"
                                + body
                                + "-- PostgreSQL database dump complete\n"));
    }

    private static String entry(String name, String type, String schema) {
        return "-- Name: %s; Type: %s; Schema: %s; Owner: app\n".formatted(name, type, schema);
    }

    private static List<String> statements(PlainScript script) throws IOException {
        return Files.readAllLines(script.file()).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("--"))
                .toList();
    }

    /// Each text stands for the place of lines that look like those of `pg_dump`.
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SELECT 'it''s\n@';\n",
                "SELECT E'a''\\'\n@';\n",
                "SELECT 'a\\', '\n@';\n",
                "SELECT 1 AS \"a'\n@\";\n",
                "SELECT $$ $1 $x$\n@$$;\n",
                "SELECT $_$ $$ $_\n@$_$;\n",
                "SELECT a$$b, $1; -- it's\nSELECT '\n@';\n",
                "COPY t (\"a\nb\") FROM stdin;\nit's\n\\.x\n@\\.\n",
                "COPY t FROM stdin;\r\n@\\.\r\n"
            })
    void quotedTextAndRowsStayAsTheyAre(String form) throws IOException {
        String kept = entry("t", "TABLE", "public") + form.replace("@", HEADER);
        PlainScript script = script(kept + "ALTER TABLE t OWNER TO app;\n");
        assertThat(script.examine(directory.resolve("definitions.sql"), List.of()).problem())
                .isNull();
        script.reduceTo(SamplePlans.of(ImportMethod.FILE));
        assertThat(script.file()).content().contains(kept + " ".repeat(27) + "\n");
    }

    @Test
    void omitsWhatBelongsToTheOldCluster() throws IOException {
        PlainScript script =
                script(
                        "\\restrict key\nSET transaction_timeout = 0;\nSET client_encoding = 'UTF8';\nDROP TABLE t;\n"
                                + entry("shop", "DATABASE", "-")
                                + "CREATE DATABASE shop WITH TEMPLATE = template0 ENCODING = 'LATIN1' LOCALE_PROVIDER = icu LOCALE = 'de_DE' ICU_LOCALE = 'de';\n\\connect shop\nSET row_security = off;\n"
                                + entry("extensions", "SCHEMA", "-")
                                + "CREATE SCHEMA extensions;\n"
                                + entry("uuid-ossp", "EXTENSION", "-")
                                + "CREATE EXTENSION IF NOT EXISTS \"uuid-ossp\" WITH SCHEMA extensions;\n"
                                + entry("f()", "FUNCTION", "_heroku")
                                + "CREATE FUNCTION _heroku.f() AS $$\nSET x = 1;\n$$;\n"
                                + entry("t", "TABLE", "public")
                                + "CREATE TABLE t ();\n"
                                + entry("t p", "POLICY", "public")
                                + "CREATE POLICY p ON t;\n"
                                + entry("watch", "EVENT TRIGGER", "-")
                                + "CREATE EVENT TRIGGER watch;\n"
                                + entry("TABLE t", "ACL", "public")
                                + "GRANT ALL ON t TO other;\n");
        ScriptContents contents = script.examine(directory.resolve("definitions.sql"), List.of());
        assertThat(contents.extensions())
                .containsExactly(new SourceExtension("uuid-ossp", "extensions"));
        assertThat(contents.locale())
                .isEqualTo(new DatabaseLocale("LATIN1", "de_DE", "de_DE", "i", "de", ""));
        assertThat(contents.leftOut()).containsExactly("CREATE EVENT TRIGGER watch");
        script.reduceTo(
                SamplePlans.of(ImportMethod.FILE)
                        .withAccepted(List.of("policy public.t p in shop")));
        assertThat(statements(script))
                .containsExactly(
                        "SET client_encoding = 'UTF8';",
                        "SET row_security = off;",
                        "CREATE TABLE t ();");
    }

    @Test
    void aStatementAfterTheEndStaysAndAnExcludedSchemaMustExist() throws IOException {
        PlainScript script = script(entry("TABLE t", "ACL", "auth") + "GRANT ALL ON t TO other;\n");
        Files.writeString(script.file(), "INSERT INTO t VALUES (2);\n", StandardOpenOption.APPEND);
        assertThat(script.examine(directory.resolve("definitions.sql"), List.of("auth")).problem())
                .isNull();
        assertThat(script.examine(directory.resolve("definitions.sql"), List.of("atuh")).problem())
                .contains("--exclude-schema");
        script.reduceTo(SamplePlans.of(ImportMethod.FILE));
        assertThat(statements(script)).containsExactly("INSERT INTO t VALUES (2);");
    }

    @Test
    void aPublishedScriptKeepsItsMeaning() throws IOException {
        List<String> kept =
                List.of(
                        "CREATE TABLE t (owner int);",
                        "ALTER TABLE t RENAME COLUMN owner TO name;",
                        "ALTER POLICY p ON owner TO web;");
        var script =
                new PlainScript(
                        Files.writeString(
                                directory.resolve("schema.sql"),
                                "ALTER DATABASE d SET datestyle TO 'ISO, DMY';\n\\connect d\n%s\nALTER DATABASE d SET timezone = 'UTC';\n"
                                        .formatted(String.join("\n", kept))));
        assertThat(script.examine(directory.resolve("definitions.sql"), List.of()).tableOwners())
                .isEmpty();
        script.reduceTo(SamplePlans.of(ImportMethod.FILE));
        assertThat(statements(script).getFirst().strip()).isEqualTo("SET datestyle = 'ISO, DMY';");
        assertThat(statements(script).stream().skip(1)).isEqualTo(kept);
    }

    @Test
    void aLoginGetsThePoliciesOfItsRolesAndItsOwnSettings() throws IOException {
        ScriptContents contents =
                script(
                                """
                                ALTER ROLE api WITH NOSUPERUSER NOINHERIT NOCREATEROLE LOGIN;
                                GRANT staff TO web GRANTED BY postgres;
                                GRANT tenants TO staff WITH INHERIT TRUE GRANTED BY postgres;
                                GRANT admins TO web WITH INHERIT FALSE;
                                GRANT tenants TO api;
                                ALTER ROLE job SET role TO 'admins';
                                ALTER ROLE web SET "app.pattern" TO E'^\\\\d''+$';
                                CREATE POLICY p ON public.t AS RESTRICTIVE TO tenants USING (true);
                                CREATE POLICY q ON public.t TO admins USING (true);
                                """)
                        .examine(directory.resolve("definitions.sql"), List.of());
        assertThat(contents.policyRolesOf("web")).containsExactly("tenants");
        assertThat(contents.policyRolesOf("api")).isEmpty();
        assertThat(contents.policyRolesOf("job")).containsExactly("admins");
        assertThat(contents.restrictedRoles()).containsExactly("tenants");
        assertThat(contents.settingsOf("web")).isEqualTo(Map.of("app.pattern", "^\\d'+$"));
    }

    @Test
    void theDefinitionsHaveNoRowsAndAnErrorNamesItsObject() throws IOException {
        PlainScript script =
                script(
                        entry("t", "TABLE", "public")
                                + "CREATE TABLE t ();\n"
                                + entry("t", "TABLE DATA", "public")
                                        .replace("Name", "Data for Name")
                                + "COPY t FROM stdin;\n1\n2\n\\.\n"
                                + entry("i", "INDEX", "public")
                                + "CREATE INDEX i;\n");
        var definitions = new PlainScript(directory.resolve("definitions.sql"));
        var _ = script.examine(definitions.file(), List.of());
        assertThat(statements(definitions))
                .containsExactly("CREATE TABLE t ();", "CREATE INDEX i;");
        assertThat(script.objectsOf(new TreeMap<>(Map.of(8L, "a", 10L, "b"))).keySet())
                .extracting(DumpEntry::label)
                .containsExactly("rows of table public.t", "index public.i");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "-- PostgreSQL database dump | truncated",
                "\\! true | line 2 has a meta-command",
                "\\encoding LATIN1 | SET client_encoding",
                "CREATE TABLE \"t (); | truncated",
                "COPY t FROM stdin; | truncated"
            })
    void refusesWhatIsNoCompleteDump(String line, String problem) throws IOException {
        assertThat(
                        script(line + "\n")
                                .examine(directory.resolve("definitions.sql"), List.of())
                                .problem())
                .contains(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            ignoreLeadingAndTrailingWhitespace = false,
            value = {
                "3; 0 16390 TABLE DATA public orders app|rows of table public.orders",
                "4; 3256 1 POLICY public t my rule |policy public.t my rule",
                "6; 1259 1 TABLE a b c app|table a b.c",
                "5; 2606 1 FK CONSTRAINT public t fk app|fk constraint public.t fk"
            })
    void aListingNamesAnObjectAsItsScriptDoes(String line, String label) {
        assertThat(Objects.requireNonNull(DumpEntry.ofListing(line, List.of("a b"))).label())
                .isEqualTo(label);
    }

    @Test
    void aDirectoryCannotNameOtherFiles() throws IOException {
        var upload = new UploadedDump(directory);
        assertThatThrownBy(() -> upload.write("../toc.dat", 0, new byte[1]))
                .isInstanceOf(ProblemException.class);
        var _ =
                upload.write(
                        "toc.dat",
                        0,
                        "PGDMP\0\0../source.pgpass".getBytes(StandardCharsets.US_ASCII));
        assertThatThrownBy(
                        () -> upload.unpack(new ImportTools(Path::of, directory, _ -> {}), _ -> {}))
                .hasMessageContaining("outside of the dump");
    }
}

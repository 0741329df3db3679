package io.tamada.features.logical;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DumpFailureTest {

    private static final String DUMP =
            """
            CREATE ROLE web;
            -- Database "template1" dump
            -- Name: ltree; Type: EXTENSION; Schema: -; Owner: -
            CREATE EXTENSION ltree;
            -- Name: shop; Type: DATABASE; Schema: -; Owner: web
            CREATE DATABASE shop;
            -- Name: totals; Type: MATERIALIZED VIEW; Schema: public; Owner: web
            CREATE MATERIALIZED VIEW public.totals AS SELECT;
            """;

    @ParameterizedTest
    @CsvSource({
        "1, a role",
        "4, the extension ltree in the database template1",
        "6, the database shop",
        "8, the materialized view public.totals in the database shop"
    })
    void namesTheObjectOfTheFailingLine(int line, String object, @TempDir Path directory)
            throws IOException {
        Path dump = Files.writeString(directory.resolve("dump.sql"), DUMP);

        assertThat(
                        DumpFailure.describe(
                                dump, List.of("psql:/a:b/dump.sql:%d: ERROR:  no".formatted(line))))
                .isEqualTo(object + ": no");
    }

    @Test
    void aFailedConnectionIsNoRejectedObject() throws IOException {
        assertThat(
                        DumpFailure.describe(
                                Path.of("dump.sql"), List.of("psql: error: connection failed")))
                .isNull();
    }
}

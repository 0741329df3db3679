package io.tamada.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.features.api.ReferencePages;
import io.tamada.rest.openapi.OpenApiDocument;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/// Generates `docs/reference/rest-api.md` from the OpenAPI document. The test is in this module
/// because all features are on its class path. To update the page, run:
///
///     ./tamada test RestApiDocumentTest -Dtamada.rest.write=true
class RestApiDocumentTest {

    private static final String WRITE = "tamada.rest.write";

    private final JsonNode document;

    RestApiDocumentTest() throws IOException {
        document = OpenApiDocument.read("development");
    }

    @Test
    void theReferencePageIsUpToDate() throws IOException {
        ReferencePages.check(
                ReferencePages.root().resolve("docs/reference/rest-api.md"),
                new RestApiPage(document).markdown(),
                WRITE);
    }

    @Test
    void everyPathAndSchemaIsOnThePage() {
        String page = new RestApiPage(document).markdown();

        assertThat(document.path("paths").propertyNames())
                .contains("/primary", "/switchover", "/events", "/v1/operations")
                .allMatch(
                        path -> page.contains("`" + path + "`") || page.contains(" " + path + "`"));
        assertThat(document.at("/components/schemas").propertyNames())
                .contains("Problem")
                .allMatch(name -> page.contains("\n### " + name + "\n"));
    }
}

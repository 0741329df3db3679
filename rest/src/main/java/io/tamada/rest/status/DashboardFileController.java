package io.tamada.rest.status;

import io.micronaut.http.HttpResponse;
import io.micronaut.http.MutableHttpResponse;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.swagger.v3.oas.annotations.media.Content;
import io.swagger.v3.oas.annotations.media.Schema;
import io.swagger.v3.oas.annotations.responses.ApiResponse;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;

/// Serves the files of the dashboard, whose sources are in `dashboard/`.
@Controller
@RequiresAccess(AccessLevel.OPEN)
final class DashboardFileController {

    /// The browser loads nothing from other origins and runs no inline script.
    private static final String CONTENT_SECURITY_POLICY =
            "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:;"
                    + " base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    /// Each file is read once, so that the dashboard still opens when the disk hangs.
    private final Map<String, byte[]> files = new ConcurrentHashMap<>();

    /// Serves the page of the dashboard.
    @Get("/ui")
    @ApiResponse(
            responseCode = "200",
            description = "The page.",
            content = @Content(mediaType = "text/html", schema = @Schema(type = "string")))
    HttpResponse<byte[]> page() {
        return file("index.html", "text/html")
                .header("content-security-policy", CONTENT_SECURITY_POLICY);
    }

    /// Serves the script of the dashboard.
    @Get("/ui/app.js")
    @ApiResponse(
            responseCode = "200",
            description = "The script.",
            content = @Content(mediaType = "text/javascript", schema = @Schema(type = "string")))
    HttpResponse<byte[]> script() {
        return file("app.js", "text/javascript");
    }

    /// Serves the style sheet of the dashboard.
    @Get("/ui/app.css")
    @ApiResponse(
            responseCode = "200",
            description = "The style sheet.",
            content = @Content(mediaType = "text/css", schema = @Schema(type = "string")))
    HttpResponse<byte[]> styles() {
        return file("app.css", "text/css");
    }

    private MutableHttpResponse<byte[]> file(String name, String type) {
        return HttpResponse.ok(files.computeIfAbsent(name, DashboardFileController::read))
                .header("content-type", type + "; charset=utf-8");
    }

    private static byte[] read(String name) {
        try (InputStream in =
                Objects.requireNonNull(
                        DashboardFileController.class.getResourceAsStream("/ui/" + name), name)) {
            return in.readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}

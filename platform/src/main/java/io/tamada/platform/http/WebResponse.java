package io.tamada.platform.http;

import java.io.IOException;
import java.util.SortedMap;

/// An HTTP response.
///
/// @param headers the header values by their names in lower case.
public record WebResponse(int status, SortedMap<String, String> headers, String body) {

    private static final int OK = 200;

    /// Returns the body, or throws if the status is not 200.
    public String successfulBody() throws IOException {
        if (status != OK) {
            throw new IOException("it answered with HTTP status " + status);
        }
        return body;
    }
}

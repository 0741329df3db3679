package io.tamada.platform.http;

import java.io.IOException;
import java.net.ConnectException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.Locale;

/// Classifies the exceptions of [WebClient#send].
public final class WebFailures {

    private WebFailures() {}

    /// Whether it is certain that the server has not received the request.
    public static boolean wasNotSent(IOException failure) {
        return failure instanceof ConnectException || failure instanceof UnknownHostException;
    }

    /// Whether the connection or the response has timed out.
    public static boolean isTimeout(IOException failure) {
        return failure instanceof SocketTimeoutException
                || failure.getCause() instanceof SocketTimeoutException;
    }

    /// Returns a reason that can follow the name of the server in a message.
    public static String describe(IOException failure) {
        String message = failure.getMessage();
        if (failure instanceof UnknownHostException) {
            return "its host name is not known";
        }
        if (message == null) {
            return "no answer";
        }
        return failure instanceof ConnectException && failure.getCause() != null
                ? message.toLowerCase(Locale.ROOT)
                : message;
    }
}

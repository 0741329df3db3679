package io.tamada.demo;

/// Signals that the demo cannot continue. The message contains all that the user needs to know.
final class DemoFailure extends Exception {

    private static final long serialVersionUID = 1L;

    DemoFailure(String message) {
        super(message);
    }

    DemoFailure(String message, Throwable cause) {
        super(message, cause);
    }
}

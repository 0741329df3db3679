package io.tamada.rest.http;

import io.micronaut.core.util.NativeImageUtils;
import io.netty.util.internal.PlatformDependent;

/// Turns off Micronaut's events for the JDK Flight Recorder. Registering them blocks the event loop
/// for more than 0.1 s during the first request to a controller, which may be the status request of
/// a leader election.
final class FlightRecorderEvents {

    private FlightRecorderEvents() {}

    /// Micronaut has no setting for this, but it omits the events if it finds the system property
    /// of a native image when it initializes [NativeImageUtils].
    static void disable() {
        // Netty reads the same property once, and must not find it.
        boolean _ = PlatformDependent.hasUnsafe();
        System.setProperty(
                NativeImageUtils.PROPERTY_IMAGE_CODE_KEY,
                NativeImageUtils.PROPERTY_IMAGE_CODE_VALUE_RUNTIME);
        try {
            boolean _ = NativeImageUtils.JFR_AVAILABLE;
        } finally {
            System.clearProperty(NativeImageUtils.PROPERTY_IMAGE_CODE_KEY);
        }
    }
}

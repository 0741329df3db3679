package io.tamada.config;

import org.jspecify.annotations.Nullable;

/// The TLS files with which this agent connects to other members: `ctl` in the file.
///
/// @param cacert the CA certificates; null means those of `restapi.cafile`.
/// @param certfile the client certificate; null if there is none.
/// @param keyfile null if the key is in `certfile`.
public record CtlSettings(
        @Nullable String cacert,
        @Nullable String certfile,
        @Nullable String keyfile,
        @Nullable Secret keyfilePassword) {

    /// The other settings of the section are used only by commands; see [DcsSettings].
    static CtlSettings read(Section section) {
        CtlSettings settings =
                new CtlSettings(
                        section.find(NodeSchema.CTL_CACERT),
                        section.find(NodeSchema.CTL_CERTFILE),
                        section.find(NodeSchema.CTL_KEYFILE),
                        section.secret(NodeSchema.CTL_KEYFILE_PASSWORD));
        section.warnAboutTheRest();
        return settings;
    }
}

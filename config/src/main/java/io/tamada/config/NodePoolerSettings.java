package io.tamada.config;

import org.jspecify.annotations.Nullable;

/// The section `tamada.pooler` of a node's file. The dynamic configuration enables pooling. These
/// settings are built in, not declared by the pooler feature, because the HA loop publishes the
/// port in the member key.
///
/// @param port the read-write port; the read-only pooler uses the next one.
/// @param program null to use the installed executable.
public record NodePoolerSettings(int port, @Nullable String program) {

    public static final int DEFAULT_PORT = 6432;

    static NodePoolerSettings read(Section section) {
        NodePoolerSettings read =
                new NodePoolerSettings(
                        section.get(TamadaSchema.POOLER_PORT),
                        section.find(TamadaSchema.POOLER_PROGRAM));
        section.warnAboutTheRest();
        return read;
    }
}

package io.tamada.config;

import org.jspecify.annotations.Nullable;

/// `tamada.pooler` in the file: what differs from node to node. The dynamic configuration says
/// whether there is pooling.
///
/// @param port for reading and writing; the next one is for reading only.
/// @param program null for the one that is installed.
public record PoolerSettings(int port, @Nullable String program) {

    public static final int USUAL_PORT = 6432;

    static PoolerSettings read(Section section) {
        PoolerSettings read =
                new PoolerSettings(
                        section.get(TamadaSchema.POOLER_PORT),
                        section.find(TamadaSchema.POOLER_PROGRAM));
        section.warnAboutTheRest();
        return read;
    }
}

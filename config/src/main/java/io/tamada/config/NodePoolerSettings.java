package io.tamada.config;

/// The built-in part of the section `tamada.pooler` of a node's file. The pooler feature does not
/// declare the port, because the HA loop publishes it in the member key.
///
/// @param port the read-write port; the read-only pooler uses the next one.
public record NodePoolerSettings(int port) {

    public static final int DEFAULT_PORT = 6432;

    static NodePoolerSettings read(Section section) {
        NodePoolerSettings read = new NodePoolerSettings(section.get(TamadaSchema.POOLER_PORT));
        section.warnAboutTheRest();
        return read;
    }
}

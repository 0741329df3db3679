package io.tamada.postgres.pooler;

/// How full a server is.
///
/// @param used how many connections it has, of all clients.
public record ServerLoad(ConnectionSlots slots, int used) {

    /// How many more connections the pools may open; negative if they have to close some.
    public int free() {
        return slots.growthLimit() - used;
    }
}

package io.tamada.dcs.grpc;

import io.tamada.dcs.kv.Bytes;
import org.jspecify.annotations.Nullable;

/// Hears of the changes of a watch, on the thread of the connection: it must be quick.
public interface ChangeListener {

    /// @param before the value before the change, null when the key did not exist.
    /// @param after the value after it, null when the key was deleted.
    void changed(Bytes key, @Nullable Bytes before, @Nullable Bytes after);
}

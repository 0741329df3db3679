package io.tamada.dcs.codec;

import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv.KeyValue;
import org.jspecify.annotations.Nullable;

/// Caches the decoded value of one key between reads. An unchanged value is not decoded again. If a
/// value cannot be decoded, the last valid one is kept.
final class DecodeCache<T> {

    /// Null when the value cannot be read.
    interface Decoder<T> {
        @Nullable T decode(Bytes value);
    }

    private final String key;
    private final Decoder<T> decoder;
    private final Warnings warnings;
    private @Nullable Bytes value;
    private @Nullable T meaning;

    DecodeCache(String key, Decoder<T> decoder, Warnings warnings) {
        this.key = key;
        this.decoder = decoder;
        this.warnings = warnings;
    }

    /// The meaning, or null when the key is absent or was never understood.
    @Nullable T of(@Nullable KeyValue now) {
        if (now == null) {
            value = null;
            meaning = null;
            return null;
        }
        if (!now.value().equals(value)) {
            value = now.value();
            T understood = decoder.decode(now.value());
            if (understood == null) {
                warnings.warn(
                        "the key '"
                                + key
                                + "' in etcd does not contain the expected JSON; "
                                + (meaning == null
                                        ? "it is treated as absent"
                                        : "the last valid value stays in effect"));
            } else {
                meaning = understood;
            }
        }
        return meaning;
    }
}

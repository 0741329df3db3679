package io.tamada.node.etcd;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;

/// A Protocol Buffers message that has only integer and byte string fields, as the records of
/// etcd's write-ahead log do.
final class ProtobufFields {

    private static final int VARINT = 0;
    private static final int BYTES = 2;

    private final Map<Integer, Long> numbers = new TreeMap<>();
    private final Map<Integer, byte[]> strings = new TreeMap<>();

    /// A malformed message has no fields.
    static ProtobufFields parse(byte[] message) {
        ProtobufFields fields = new ProtobufFields();
        ByteBuffer in = ByteBuffer.wrap(message);
        try {
            while (in.hasRemaining()) {
                long tag = readVarint(in);
                long value = readVarint(in);
                int field = (int) (tag >>> 3);
                if ((tag & 7) == VARINT) {
                    fields.numbers.put(field, value);
                } else if ((tag & 7) == BYTES && value >= 0 && value <= in.remaining()) {
                    byte[] bytes = new byte[(int) value];
                    in.get(bytes);
                    fields.strings.put(field, bytes);
                } else {
                    return new ProtobufFields();
                }
            }
            return fields;
        } catch (BufferUnderflowException _) {
            return new ProtobufFields();
        }
    }

    long number(int field) {
        return numbers.getOrDefault(field, 0L);
    }

    byte[] bytes(int field) {
        return strings.getOrDefault(field, new byte[0]);
    }

    ProtobufFields put(int field, long value) {
        numbers.put(field, value);
        return this;
    }

    ProtobufFields put(int field, byte[] value) {
        strings.put(field, value);
        return this;
    }

    byte[] encode() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        numbers.forEach((field, value) -> {
            writeVarint(out, (field.longValue() << 3) | VARINT);
            writeVarint(out, value);
        });
        strings.forEach((field, value) -> {
            writeVarint(out, (field.longValue() << 3) | BYTES);
            writeVarint(out, value.length);
            out.writeBytes(value);
        });
        return out.toByteArray();
    }

    private static long readVarint(ByteBuffer in) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = in.get();
            value |= (next & 0x7FL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    private static void writeVarint(ByteArrayOutputStream out, long value) {
        long rest = value;
        while ((rest & ~0x7FL) != 0) {
            out.write((int) ((rest & 0x7F) | 0x80));
            rest >>>= 7;
        }
        out.write((int) rest);
    }
}

package io.tamada.platform.os;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.SymbolLookup;
import java.lang.invoke.MethodHandle;
import org.jspecify.annotations.Nullable;

/// Computes PBKDF2-HMAC-SHA256 with the system's OpenSSL 3, which PostgreSQL also uses. An agent
/// runs without Java's optimizing compiler, so Java takes several times as long.
public final class NativePbkdf2 {

    private static final String LIBRARY = "libcrypto.so.3";

    private static final FunctionDescriptor PKCS5_PBKDF2_HMAC =
            FunctionDescriptor.of(
                    JAVA_INT, ADDRESS, JAVA_INT, ADDRESS, JAVA_INT, JAVA_INT, ADDRESS, JAVA_INT,
                    ADDRESS);

    private NativePbkdf2() {}

    /// Returns null if the library is not installed, or if its configuration forbids these
    /// arguments.
    public static byte @Nullable [] derive(
            byte[] password, byte[] salt, int iterations, int keyBytes) {
        SymbolLookup library = library();
        if (library == null) {
            return null;
        }
        try (Arena arena = Arena.ofConfined()) {
            MethodHandle sha256 = function(library, "EVP_sha256", FunctionDescriptor.of(ADDRESS));
            MethodHandle pbkdf2 = function(library, "PKCS5_PBKDF2_HMAC", PKCS5_PBKDF2_HMAC);
            MemorySegment key = arena.allocate(keyBytes);
            int result =
                    (int)
                            pbkdf2.invokeExact(
                                    arena.allocateFrom(JAVA_BYTE, password),
                                    password.length,
                                    arena.allocateFrom(JAVA_BYTE, salt),
                                    salt.length,
                                    iterations,
                                    (MemorySegment) sha256.invokeExact(),
                                    keyBytes,
                                    key);
            return result == 1 ? key.toArray(JAVA_BYTE) : null;
        } catch (Throwable failure) {
            throw PosixCalls.impossible(failure);
        }
    }

    /// The library stays loaded, because it registers handlers for the exit of threads.
    @SuppressWarnings("restricted")
    private static @Nullable SymbolLookup library() {
        try {
            return SymbolLookup.libraryLookup(LIBRARY, Arena.global());
        } catch (IllegalArgumentException _) {
            return null;
        }
    }

    @SuppressWarnings("restricted")
    private static MethodHandle function(
            SymbolLookup library, String name, FunctionDescriptor type) {
        return Linker.nativeLinker().downcallHandle(library.findOrThrow(name), type);
    }
}

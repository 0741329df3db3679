package io.tamada.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.Member;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// This member's two poolers, as the API shows and steers them.
public interface PoolerApi {

    /// In the order of their ports.
    enum Access {
        READ_WRITE("/pooler"),
        READ_ONLY("/pooler/read-only");

        private final String path;

        Access(String path) {
            this.path = path;
        }

        /// Of its health check.
        public String path() {
            return path;
        }

        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    /// @param takesClients also while it lets them wait for a new leader.
    record Health(boolean takesClients, String json) {}

    /// From memory.
    Health health(Access access);

    /// A step of a planned pause, which another agent asks for. It may wait.
    ///
    /// @return null when the request is none of them.
    @Nullable ObjectNode step(ObjectNode request);

    /// What clients have noticed of a planned stop of this member's server, as lines to append to
    /// an answer. It waits until they go on. Empty where no pooler was paused within this time.
    String story(Member stopped, Duration within);
}

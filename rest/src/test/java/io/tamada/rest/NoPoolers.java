package io.tamada.rest;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tamada.core.member.Member;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/// Pooling is off.
final class NoPoolers implements PoolerApi {

    @Override
    public Health health(PoolerApi.Access access) {
        return new Health(false, "{}");
    }

    @Override
    public @Nullable ObjectNode step(ObjectNode request) {
        return null;
    }

    @Override
    public String story(Member stopped, Duration within) {
        return "";
    }
}

package io.tamada.features.rotation;

import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.QueryValue;
import io.tamada.features.api.RunningFeatures;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.RequiresAccess;
import org.jspecify.annotations.Nullable;

/// Shows the state of the rotated passwords. A rotation is a durable operation of the kind
/// `rotate-password`, which `POST /v1/operations` starts.
@Controller(PasswordStatus.PATH)
@RequiresAccess(AccessLevel.PUBLIC)
final class PasswordController {

    private final RunningFeatures features;

    PasswordController(RunningFeatures features) {
        this.features = features;
    }

    /// Returns which rotated passwords this member uses, without the passwords.
    ///
    /// @param refresh `true` makes the member read the secret store again, after it has responded.
    @Get
    PasswordStatus getPasswordStatus(@QueryValue("refresh") @Nullable String refresh) {
        return features.get(RotationFeature.class).passwords("true".equals(refresh));
    }
}

package io.tamada.rest.http;

import io.micronaut.core.annotation.AnnotationMetadata;
import io.tamada.platform.audit.AuditCategory;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.RevealsPassword;
import io.tamada.rest.api.Unaudited;
import org.jspecify.annotations.Nullable;

/// What the annotations of a controller method declare about access and the audit log.
///
/// @param level null if the endpoint declares none.
/// @param role null if the endpoint declares none.
public record EndpointRule(
        @Nullable AccessLevel level,
        @Nullable AccessRole role,
        boolean revealsPassword,
        boolean isUnaudited) {

    public static EndpointRule of(AnnotationMetadata method) {
        AccessLevel level = method.enumValue(RequiresAccess.class, AccessLevel.class).orElse(null);
        return new EndpointRule(
                level,
                method.enumValue(RequiresRole.class, AccessRole.class)
                        .orElse(level == AccessLevel.PUBLIC ? AccessRole.VIEWER : null),
                method.hasAnnotation(RevealsPassword.class),
                method.hasAnnotation(Unaudited.class));
    }

    /// Whether the endpoint may serve requests. One that does not declare a valid rule refuses all.
    public boolean isValid(boolean isRead, boolean isVersioned) {
        if (revealsPassword && role != AccessRole.ADMIN) {
            return false;
        }
        return switch (level) {
            case null -> false;
            case OPEN -> isRead && role == null;
            case PUBLIC -> isRead && role == AccessRole.VIEWER;
            case AUTHENTICATED -> role != null;
            case TOKEN -> role == null;
            case OPERATOR, DASHBOARD -> !isVersioned && role != null;
            case MEMBER -> !isVersioned && role == null;
        };
    }

    /// Returns null if a request that is not refused leaves no entry in the audit log.
    @Nullable AuditCategory category(boolean isRead) {
        if (revealsPassword && isRead) {
            return AuditCategory.PASSWORD;
        }
        return isRead || isUnaudited ? null : AuditCategory.CHANGE;
    }
}

package io.tamada.rest.document;

import org.jspecify.annotations.Nullable;

/// An error response of an endpoint outside `/v1`.
///
/// @param error a human-readable message.
/// @param membership present only in the response of `/cluster` on a node with managed etcd that
///     has not read the cluster's state yet.
public record ErrorDocument(String error, @Nullable MembershipDocument membership) {

    public static ErrorDocument of(String error) {
        return new ErrorDocument(error, null);
    }
}

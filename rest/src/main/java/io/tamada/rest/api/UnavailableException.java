package io.tamada.rest.api;

import java.io.IOException;

/// etcd or another member cannot serve a request now, so the request may succeed later. A REST
/// request that ends with this exception gets status 503 and the message, which must not contain a
/// secret.
public class UnavailableException extends IOException {
    private static final long serialVersionUID = 1;

    public UnavailableException(String message) {
        super(message);
    }

    public static UnavailableException ofEtcd(String reason) {
        return new UnavailableException("etcd is unreachable: " + reason);
    }

    @Override
    public String getMessage() {
        return String.valueOf(super.getMessage());
    }
}

package io.tamada.postgres.sql;

import java.sql.SQLException;

/// A connection or a statement has failed. The message is that of the driver.
public final class SqlFailure extends Exception {

    private static final long serialVersionUID = 1;

    private final String state;

    SqlFailure(SQLException cause) {
        super(cause.getMessage(), cause);
        this.state = cause.getSQLState() == null ? "" : cause.getSQLState();
    }

    /// Returns the SQLSTATE, or an empty string if there is none.
    public String state() {
        return state;
    }
}

package io.tamada.rest.api;

/// Lets a controller amend what the audit log says about the current request.
public final class AuditNote {

    private String text = "";
    private boolean replacesDetails;
    private boolean isOmitted;

    /// Adds a detail, such as the ID of the operation that the request has started.
    public void add(String detail) {
        text = (text + " " + detail).strip();
    }

    /// Describes the request by this text instead of by its fields.
    public void replaceDetails(String details) {
        text = details;
        replacesDetails = true;
    }

    /// Leaves the request out of the log, because it changes nothing.
    public void omit() {
        isOmitted = true;
    }

    /// Returns the details of a request that has these fields.
    public String details(String fields) {
        return replacesDetails ? text : (text + " " + fields).strip();
    }

    public boolean isOmitted() {
        return isOmitted;
    }
}

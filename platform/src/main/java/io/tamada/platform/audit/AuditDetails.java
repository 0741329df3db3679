package io.tamada.platform.audit;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import tools.jackson.databind.JsonNode;

/// Describes the arguments of a request or a command for the audit log. Any argument may contain a
/// secret, so a value is shown only if the name of its argument is known to be harmless.
public final class AuditDetails {

    private static final Set<String> HARMLESS =
            Set.of(
                    ("account app application as at base_backup candidate change cluster count database delay enabled"
                                    + " expires force full grace id keep kind label leader member members"
                                    + " mode name operation path pause plan prefix primary replicas role"
                                    + " schedule scheduled scheduled_at schema step table target target_node"
                                    + " time to version")
                            .split(" ", -1));

    private static final int MAX_ARGUMENTS = 30;

    private final List<String> arguments = new ArrayList<>();

    /// Adds an argument, such as `candidate` or `--candidate`.
    public AuditDetails add(String name, String value) {
        String plain = name.replaceFirst("^-+", "").replace('-', '_').toLowerCase(Locale.ROOT);
        boolean isShown = HARMLESS.contains(plain) && value.matches("[^=@]{1,80}");
        return addText(isShown ? name + "=" + value : name);
    }

    /// Adds a text that contains no secret.
    public AuditDetails addText(String text) {
        if (arguments.size() < MAX_ARGUMENTS) {
            arguments.add(text);
        }
        return this;
    }

    /// Adds the fields of a request's body. The field `parameters` of an operation is flattened.
    public void addFields(JsonNode body) {
        body.properties().forEach(field -> addField(field.getKey(), field.getValue()));
    }

    private void addField(String name, JsonNode value) {
        if (name.equals("parameters") && value.isObject()) {
            addFields(value);
        } else if (value.isObject() && !value.isEmpty() && name.length() < 200) {
            value.properties().forEach(it -> addField(name + "." + it.getKey(), it.getValue()));
        } else if (value.isArray()) {
            add(
                    name,
                    String.join(
                            ",",
                            value.valueStream()
                                    .limit(MAX_ARGUMENTS)
                                    .map(item -> item.asString(""))
                                    .toList()));
        } else if (value.isNull() || value.isBoolean()) {
            addText(name + "=" + value);
        } else {
            add(name, value.asString(""));
        }
    }

    public String text() {
        return String.join(" ", arguments);
    }
}

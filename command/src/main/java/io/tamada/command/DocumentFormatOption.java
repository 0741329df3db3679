package io.tamada.command;

import io.tamada.config.YamlText;
import io.tamada.rest.api.ApiJson;
import java.util.function.Consumer;
import picocli.CommandLine.Option;

/// The `--format` option of a command that prints either text or one document.
public final class DocumentFormatOption {

    enum DocumentFormat {
        PRETTY,
        JSON,
        YAML
    }

    @Option(
            names = {"-f", "--format"},
            paramLabel = "FORMAT",
            description = "Output format: pretty, json or yaml. Default: pretty.")
    private DocumentFormat format = DocumentFormat.PRETTY;

    /// Returns the option for a command whose own `--format` has other values besides `json`.
    public static DocumentFormatOption of(boolean isJson) {
        var option = new DocumentFormatOption();
        option.format = isJson ? DocumentFormat.JSON : DocumentFormat.PRETTY;
        return option;
    }

    public boolean isForPeople() {
        return format == DocumentFormat.PRETTY;
    }

    /// Returns the receiver of a command's progress, which must not disturb output for a program.
    /// With such a format, the text appears only before a prompt, on standard error.
    public Consumer<String> progress(OperatorCommand command) {
        return isForPeople() ? command::print : command::withhold;
    }

    /// @param document a record of the REST API, or a list of such records.
    public String write(Object document, String forPeople) {
        return switch (format) {
            case PRETTY -> forPeople;
            case JSON -> ApiJson.MAPPER.valueToTree(document).toPrettyString() + "\n";
            case YAML -> YamlText.block(ApiJson.convert(document, Object.class));
        };
    }
}

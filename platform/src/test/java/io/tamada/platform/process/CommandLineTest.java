package io.tamada.platform.process;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CommandLineTest {

    @Test
    void commandLinesAreSplitAsAShellDoes() {
        assertThat(CommandLine.split("a 'b c' \"d 'e\" f\\ g '' h"))
                .isEqualTo(List.of("a", "b c", "d 'e", "f g", "", "h"));
    }
}

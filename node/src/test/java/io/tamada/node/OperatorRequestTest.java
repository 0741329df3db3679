package io.tamada.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OperatorRequestTest {

    @TempDir Path volume = Path.of("");

    @Test
    void whatIsAskedIsAnsweredAndThenForgotten() throws IOException {
        OperatorRequest operator = OperatorRequest.recoverEtcd(volume);
        OperatorRequest node = OperatorRequest.recoverEtcd(volume);
        assertThat(node.askedByForce()).isNull();

        operator.ask(false);
        assertThat(operator.answer()).isNull();
        assertThat(node.askedByForce()).isFalse();

        node.answer(new OperatorRequest.Answer(false, "etcd answers"));
        assertThat(node.askedByForce()).isNull();
        assertThat(operator.answer()).isEqualTo(new OperatorRequest.Answer(false, "etcd answers"));

        operator.forget();
        operator.ask(true);
        assertThat(node.askedByForce()).isTrue();
        operator.forget();
        assertThat(volume).isEmptyDirectory();
    }

    @Test
    void whatIsDoneIsKnownAfterARestart() throws IOException {
        OperatorRequest.leave(volume).ask(false);
        OperatorRequest.leave(volume).answer(new OperatorRequest.Answer(true, "it has left"));

        assertThat(OperatorRequest.leave(volume).answer())
                .isEqualTo(new OperatorRequest.Answer(true, "it has left"));
        assertThat(OperatorRequest.recoverEtcd(volume).answer()).isNull();

        Files.writeString(volume.resolve("leave"), "has left\n");
        assertThat(OperatorRequest.leave(volume).isDone()).as("by an earlier build").isTrue();
    }
}

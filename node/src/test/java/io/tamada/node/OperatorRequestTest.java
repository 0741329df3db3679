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
        assertThat(node.isForced()).isNull();

        operator.submit(false);
        assertThat(operator.respond()).isNull();
        assertThat(node.isForced()).isFalse();

        node.respond(new OperatorRequest.OperatorResponse(false, "etcd answers"));
        assertThat(node.isForced()).isNull();
        assertThat(operator.respond())
                .isEqualTo(new OperatorRequest.OperatorResponse(false, "etcd answers"));

        operator.forget();
        operator.submit(true);
        assertThat(node.isForced()).isTrue();
        operator.forget();
        assertThat(volume).isEmptyDirectory();
    }

    @Test
    void whatIsDoneIsKnownAfterARestart() throws IOException {
        OperatorRequest.leave(volume).submit(false);
        OperatorRequest.leave(volume)
                .respond(new OperatorRequest.OperatorResponse(true, "it has left"));

        assertThat(OperatorRequest.leave(volume).respond())
                .isEqualTo(new OperatorRequest.OperatorResponse(true, "it has left"));
        assertThat(OperatorRequest.recoverEtcd(volume).respond()).isNull();

        Files.writeString(volume.resolve("leave"), "has left\n");
        assertThat(OperatorRequest.leave(volume).isDone()).as("by an earlier build").isTrue();
    }
}

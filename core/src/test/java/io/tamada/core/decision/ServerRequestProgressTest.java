package io.tamada.core.decision;

import static io.tamada.core.Facts.NOW;
import static io.tamada.core.Facts.answering;
import static io.tamada.core.Facts.down;
import static io.tamada.core.Facts.failed;
import static io.tamada.core.Facts.primaryData;
import static io.tamada.core.Facts.primaryStatus;
import static io.tamada.core.Facts.standbyData;
import static io.tamada.core.Facts.standbyStatus;
import static io.tamada.core.Facts.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.tamada.core.decision.ServerRequestProgress.RequestStage;
import io.tamada.core.order.ServerRequest;
import io.tamada.core.order.ServerRequestSlot;
import io.tamada.core.order.ServerRequestSlot.ServerRequestResult;
import io.tamada.core.postgres.ControlState;
import io.tamada.core.postgres.DataDirectory;
import io.tamada.core.postgres.LocalPostgres;
import io.tamada.core.postgres.ServerStatus;
import io.tamada.core.postgres.ServerTask;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ServerRequestProgressTest {

    private static final DataDirectory DATA = primaryData(ControlState.IN_PRODUCTION, 1, 100);

    private final ServerRequestSlot serverRequests = new ServerRequestSlot();
    private @Nullable ServerRequestProgress progress;

    private static LocalPostgres running(ServerStatus status, ServerTask task) {
        return new LocalPostgres(DATA, answering(status), task);
    }

    private static LocalPostgres stopped(ServerTask task) {
        return new LocalPostgres(DATA, down(), task);
    }

    private static ServerStatus restarted(ServerStatus s) {
        return s.withPostmasterStart(s.postmasterStart() + ", later");
    }

    private ServerRequestProgress seen(LocalPostgres postgres) {
        progress = ServerRequestProgress.seen(progress, serverRequests.latest(), postgres, NOW);
        return Objects.requireNonNull(progress);
    }

    private RequestStage stage(LocalPostgres postgres) {
        assertThat(seen(postgres).result()).isNull();
        return seen(postgres).stage();
    }

    private void decided(RequestStage next) {
        progress = Objects.requireNonNull(progress).at(next, NOW);
    }

    @Test
    void aRestartIsDoneWhenAnotherRunOfTheServerAnswers() {
        ServerStatus first = primaryStatus(1, 100);
        LocalPostgres before = running(first, new ServerTask.None());
        serverRequests.submit(new ServerRequest.Restart(null), NOW);
        assertThat(stage(before)).isEqualTo(RequestStage.REQUESTED);
        decided(RequestStage.PREPARING);
        assertThat(stage(before)).isEqualTo(RequestStage.PREPARING);
        decided(RequestStage.STOPPING);
        assertThat(stage(before)).isEqualTo(RequestStage.STOPPING);
        assertThat(stage(stopped(succeeded(ServerTask.TaskKind.STOP))))
                .isEqualTo(RequestStage.STOPPED);
        assertThat(stage(running(first, succeeded(ServerTask.TaskKind.START_AS_PRIMARY))))
                .as("the server that was to end")
                .isEqualTo(RequestStage.STOPPED);

        ServerStatus second = restarted(first);
        assertThat(seen(running(second, succeeded(ServerTask.TaskKind.START_AS_PRIMARY))).result())
                .isEqualTo(new ServerRequestResult.Done());
    }

    @Test
    void aServerThatWasDownIsStartedAndOneThatCannotStartIsSaidToHaveFailed() {
        serverRequests.submit(new ServerRequest.Restart(null), NOW);
        assertThat(stage(stopped(new ServerTask.None()))).isEqualTo(RequestStage.STOPPED);
        ServerTask broken =
                new ServerTask.Failed(ServerTask.TaskKind.START_AS_PRIMARY, NOW, "no room", 1);
        assertThat(seen(stopped(broken)).result())
                .isEqualTo(new ServerRequestResult.Failed("no room"));
    }

    @Test
    void whatFailedBeforeTheOrderCameDoesNotCount() {
        serverRequests.submit(new ServerRequest.Restart(null), NOW);
        assertThat(stage(stopped(failed(ServerTask.TaskKind.START_AS_PRIMARY, 3))))
                .isEqualTo(RequestStage.STOPPED);
        assertThat(stage(stopped(failed(ServerTask.TaskKind.START_AS_PRIMARY, 3))))
                .isEqualTo(RequestStage.STOPPED);
    }

    @Test
    void aPrimaryIsNotReplacedByACopy() {
        serverRequests.submit(new ServerRequest.Reinitialize(false), NOW);
        assertThat(seen(running(primaryStatus(1, 100), new ServerTask.None())).result())
                .isEqualTo(new ServerRequestResult.Failed("I am the leader, can not reinitialize"));
    }

    @Test
    void aCopyThatIsMadeEndsTheOrder() {
        LocalPostgres standby =
                new LocalPostgres(
                        standbyData(1, 100),
                        answering(standbyStatus(1, 100)),
                        new ServerTask.None());
        serverRequests.submit(new ServerRequest.Reinitialize(false), NOW);
        assertThat(stage(standby)).isEqualTo(RequestStage.REQUESTED);
        decided(RequestStage.STOPPING);
        LocalPostgres down =
                new LocalPostgres(standbyData(1, 100), down(), succeeded(ServerTask.TaskKind.STOP));
        assertThat(stage(down)).isEqualTo(RequestStage.STOPPED);
        decided(RequestStage.COPYING);
        LocalPostgres copied =
                new LocalPostgres(
                        standbyData(1, 200),
                        down(),
                        new ServerTask.Succeeded(ServerTask.TaskKind.CLONE, NOW));
        assertThat(seen(copied).result()).isEqualTo(new ServerRequestResult.Done());
    }

    @Test
    void aHalfRewoundDirectoryDoesNotEndTheRequestBeforeTheCopy() {
        serverRequests.submit(new ServerRequest.Reinitialize(false), NOW);
        LocalPostgres halfRewound =
                new LocalPostgres(
                        new DataDirectory.Interrupted("rewind"),
                        down(),
                        failed(ServerTask.TaskKind.REWIND, 3));
        assertThat(stage(halfRewound)).isEqualTo(RequestStage.STOPPED);
    }

    @Test
    void anotherOrderWaitsItsTurn() {
        assertThat(serverRequests.submit(new ServerRequest.Restart(null), NOW)).isNotNull();
        assertThat(serverRequests.submit(new ServerRequest.Reinitialize(false), NOW)).isNull();
        serverRequests.finish(new ServerRequestResult.Done());
        assertThat(serverRequests.submit(new ServerRequest.Reinitialize(false), NOW)).isNotNull();
    }
}

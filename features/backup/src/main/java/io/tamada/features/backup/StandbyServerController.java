package io.tamada.features.backup;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Delete;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Status;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.backup.repository.BackupException;
import io.tamada.features.backup.standby.StandbyServer;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import java.util.regex.Pattern;

/// Lets the leader read the files of this standby during a backup. Only members may ask,
/// because the client of the server can read every file of the user that runs PostgreSQL.
@Controller(StandbyServer.PATH)
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class StandbyServerController {

    private static final Pattern CERTIFICATE =
            Pattern.compile(
                    "-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\\s]{1,8000}-----END CERTIFICATE-----\\s?");

    private static final String ALTERNATIVE = "Use tamada backup create.";

    private final RunningFeatures features;

    StandbyServerController(RunningFeatures features) {
        this.features = features;
    }

    /// Starts the TLS server of pgBackRest on this standby. The leader uses this request.
    @Post
    @RequiresRole(AccessRole.ADMIN)
    StandbyServer.StandbyServerDetails startStandbyServer(
            Caller caller, @Body StandbyServer.StandbyServerRequest request)
            throws InterruptedException {
        caller.requireMember(ALTERNATIVE);
        if (!CERTIFICATE.matcher(request.certificate()).matches()) {
            throw ProblemException.invalidRequest(
                    "certificate: found other text, expected one certificate in PEM format of at most 8000 characters");
        }
        try {
            return features.get(BackupFeature.class).standbyServer().start(request);
        } catch (BackupException refusal) {
            throw new ProblemException(409, "operation_not_possible", refusal.reason());
        }
    }

    /// Stops the TLS server of pgBackRest on this standby. The leader uses this request.
    @Delete
    @Status(HttpStatus.NO_CONTENT)
    @RequiresRole(AccessRole.ADMIN)
    void stopStandbyServer(Caller caller) throws InterruptedException {
        caller.requireMember(ALTERNATIVE);
        features.get(BackupFeature.class).standbyServer().stop();
    }
}

package io.tamada.features.operations;

import io.micronaut.http.HttpStatus;
import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Get;
import io.micronaut.http.annotation.Post;
import io.micronaut.http.annotation.Status;
import io.swagger.v3.oas.annotations.media.Schema;
import io.tamada.features.api.RunningFeatures;
import io.tamada.features.operations.command.OperationDocument;
import io.tamada.features.operations.command.OperationDocument.OperationList;
import io.tamada.features.operations.model.DurableOperation;
import io.tamada.features.operations.store.OperationStoreException;
import io.tamada.features.operations.store.StoredOperation;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.ApiJson;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.UnavailableException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/// Lists, starts and cancels durable operations.
@Controller(OperationDocument.PATH)
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class OperationController {

    /// @param kind the kind of operation, such as `rolling-restart`.
    record StartOperationRequest(
            String kind,
            @Schema(description = "a JSON object whose fields the kind defines.")
                    @Nullable JsonNode parameters) {}

    private final RunningFeatures features;

    OperationController(RunningFeatures features) {
        this.features = features;
    }

    /// Lists the active operations and the most recent finished ones.
    @Get
    @RequiresAccess(AccessLevel.PUBLIC)
    OperationList listOperations(Caller caller) throws OperationStoreException {
        return new OperationList(
                operations().store().list().stream()
                        .map(it -> visible(caller.account(), it))
                        .toList());
    }

    /// Shows one operation.
    @Get("/{id}")
    @RequiresAccess(AccessLevel.PUBLIC)
    OperationDocument showOperation(Caller caller, String id) throws OperationStoreException {
        return visible(caller.account(), existing(operations().store().find(id)));
    }

    /// Starts an operation, and responds without waiting for it.
    @Post
    @RequiresRole(AccessRole.OPERATOR)
    @Status(HttpStatus.ACCEPTED)
    OperationDocument startOperation(Caller caller, @Body StartOperationRequest request)
            throws UnavailableException {
        JsonNode parameters =
                request.parameters() == null || request.parameters().isNull()
                        ? ApiJson.MAPPER.createObjectNode()
                        : request.parameters();
        operations().authorize(caller.account(), request.kind(), parameters);
        OperationDocument started =
                operations().startOperation(request.kind(), parameters, caller.actor());
        caller.audit().add("operation=" + started.id());
        return started;
    }

    /// Cancels an operation, and responds without waiting until its steps are undone.
    @Post("/{id}/cancel")
    @RequiresRole(AccessRole.OPERATOR)
    @Status(HttpStatus.ACCEPTED)
    OperationDocument cancelOperation(Caller caller, String id) throws OperationStoreException {
        DurableOperation operation = existing(operations().store().find(id)).operation();
        operations().authorize(caller.account(), operation.kind(), operation.parameters());
        StoredOperation stored = existing(operations().store().cancel(id, caller.actor()));
        if (!stored.operation().isCancellationAccepted()) {
            throw new ProblemException(
                    409, "operation_not_cancellable", stored.operation().cancellationRefusal());
        }
        return visible(caller.account(), stored);
    }

    static OperationDocument visible(Account account, StoredOperation stored) {
        OperationDocument document = OperationDocument.of(stored);
        return account.maySeeCredentials() ? document : document.redacted();
    }

    private static StoredOperation existing(@Nullable StoredOperation stored) {
        if (stored == null) {
            throw new ProblemException(
                    404, "operation_not_found", "There is no operation with this ID.");
        }
        return stored;
    }

    private OperationsFeature operations() {
        return features.get(OperationsFeature.class);
    }
}

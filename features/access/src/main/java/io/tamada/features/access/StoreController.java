package io.tamada.features.access;

import io.micronaut.http.annotation.Body;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.Post;
import io.tamada.command.RemoteStore;
import io.tamada.command.RemoteStore.StoreKey;
import io.tamada.command.RemoteStore.StoreRange;
import io.tamada.command.RemoteStore.StoreReadRequest;
import io.tamada.command.RemoteStore.StoreReadResponse;
import io.tamada.dcs.ClusterKeys;
import io.tamada.dcs.codec.ConfigHistory;
import io.tamada.dcs.codec.ViewerFilter;
import io.tamada.dcs.kv.Bytes;
import io.tamada.dcs.kv.EtcdKv;
import io.tamada.dcs.kv.KeyRange;
import io.tamada.dcs.kv.Txn;
import io.tamada.features.api.RunningFeatures;
import io.tamada.platform.json.BoundedJson;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.api.AccessRole;
import io.tamada.rest.api.Account;
import io.tamada.rest.api.Caller;
import io.tamada.rest.api.ProblemException;
import io.tamada.rest.api.RequiresAccess;
import io.tamada.rest.api.RequiresRole;
import io.tamada.rest.api.Unaudited;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.regex.Pattern;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.node.ObjectNode;

/// Lets the commands on other machines read the keys that describe the cluster.
@Controller
@RequiresAccess(AccessLevel.AUTHENTICATED)
final class StoreController {

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_RANGES = 4;
    private static final ObjectMapper JSON = BoundedJson.mapper().build();

    /// One range of the audit log is a page of 100 entries, or the numbers of a category.
    private static final Pattern AUDIT_PAGE = Pattern.compile("[a-z]+/(range|\\d{10})");

    private final RunningFeatures features;

    StoreController(RunningFeatures features) {
        this.features = features;
    }

    /// Reads keys from etcd for a command that uses a token. Its bodies are internal to Tamada.
    @Post(RemoteStore.PATH)
    @RequiresRole(AccessRole.VIEWER)
    @Unaudited
    synchronized StoreReadResponse readStore(Caller caller, @Body StoreReadRequest request) {
        if (request.ranges().isEmpty() || request.ranges().size() > MAX_RANGES) {
            throw ProblemException.invalidRequest(
                    "ranges: found %d, expected 1 to %d"
                            .formatted(request.ranges().size(), MAX_RANGES));
        }
        ClusterKeys keys = features.get(AccessFeature.class).keys();
        for (StoreRange range : request.ranges()) {
            caller.audit().replaceDetails(range.key());
            authorize(caller.account(), keys, range);
        }
        var txn =
                new Txn(
                        List.of(),
                        request.ranges().stream().map(StoreController::get).toList(),
                        List.of());
        EtcdKv.TxnResult read =
                AccessController.withEtcd(features, it -> it.kv().txn(txn, TIMEOUT).orThrow());
        return new StoreReadResponse(
                read.header().clusterId(),
                read.header().revision(),
                read.responses().stream()
                        .map(got ->
                                ((Txn.Response.Got) got)
                                        .kvs().stream()
                                                .map(it ->
                                                        encode(
                                                                it,
                                                                visible(
                                                                        caller.account(),
                                                                        keys,
                                                                        it)))
                                                .toList())
                        .toList());
    }

    /// No role reads the hashes of tokens, the secret store, or the keys of another cluster.
    static void authorize(Account account, ClusterKeys keys, StoreRange range) {
        Bytes key = Bytes.utf8(range.key());
        if (key.startsWith(keys.auditLog)
                && AUDIT_PAGE
                        .matcher(range.key().substring(keys.auditLog.text().length()))
                        .matches()) {
            account.require(AccessRole.ADMIN, "Reading the audit log");
        } else if (!keys.isStatus(key, range.prefix())) {
            throw new ProblemException(
                    403,
                    "key_not_readable",
                    "A token can read only the status of its own cluster. Run this command on a node.");
        }
    }

    private static Txn.Op get(StoreRange range) {
        Bytes key = Bytes.utf8(range.key());
        return new Txn.Op.Get(range.prefix() ? new KeyRange.Prefix(key) : new KeyRange.Key(key));
    }

    /// A setting may contain a password, and the notes of an operation may contain a setting.
    static String visible(Account account, ClusterKeys keys, EtcdKv.KeyValue stored) {
        String text = stored.value().text();
        if (account.maySeeCredentials()) {
            return text;
        } else if (keys.isConfig(stored.key())) {
            return withoutSecrets(text);
        } else if (keys.isConfigHistory(stored.key())) {
            ConfigHistory history = ConfigHistory.decode(stored.value());
            return history == null ? "" : ViewerFilter.history(history).encode().text();
        } else if (stored.key().startsWith(keys.operationRecords)) {
            return rewritten(text, StoreController::redactOperation);
        }
        return text;
    }

    private static JsonNode redactOperation(ObjectNode operation) {
        if (operation.has("parameters")) {
            operation.set(
                    "parameters", ViewerFilter.operationParameters(operation.get("parameters")));
        }
        return operation.set("notes", operation.objectNode());
    }

    static String withoutSecrets(String settings) {
        return rewritten(settings, ViewerFilter::configuration);
    }

    /// A value that is not a JSON object cannot be examined, so nothing of it is shown.
    private static String rewritten(String value, Function<ObjectNode, JsonNode> change) {
        try {
            return JSON.readTree(value) instanceof ObjectNode object
                    ? change.apply(object).toString()
                    : "";
        } catch (JacksonException _) {
            return "";
        }
    }

    private static StoreKey encode(EtcdKv.KeyValue it, String value) {
        return new StoreKey(
                it.key().text(), value, it.createRevision(), it.modRevision(), it.leaseId());
    }
}

package io.tamada.rest.openapi;

import io.micronaut.core.annotation.AnnotationMetadata;
import io.micronaut.core.io.service.SoftServiceLoader;
import io.micronaut.core.naming.NameUtils;
import io.micronaut.http.annotation.Controller;
import io.micronaut.http.annotation.HttpMethodMapping;
import io.micronaut.http.uri.UriMatchTemplate;
import io.micronaut.inject.BeanDefinitionReference;
import io.tamada.rest.api.AccessLevel;
import io.tamada.rest.http.EndpointRule;
import java.util.List;
import java.util.Locale;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/// Derives the security of each operation from the [EndpointRule] that the server enforces.
final class SecurityRequirements {

    private static final String PASSWORD = "password";
    private static final String TOKEN = "accessToken";
    private static final String CERTIFICATE = "clientCertificate";
    private static final String OPERATOR_HEADER = "operatorHeader";

    private SecurityRequirements() {}

    /// Reads the compiled definitions of the controllers, so no server needs to be running.
    static void addTo(ObjectNode paths, ClassLoader loader) {
        for (BeanDefinitionReference<?> bean :
                SoftServiceLoader.load(BeanDefinitionReference.class, loader).collectAll()) {
            if (bean.getAnnotationMetadata().hasStereotype(Controller.class)) {
                UriMatchTemplate prefix =
                        UriMatchTemplate.of(
                                bean.getAnnotationMetadata()
                                        .stringValue(Controller.class)
                                        .orElse("/"));
                bean.load().getExecutableMethods().forEach(method -> add(paths, prefix, method));
            }
        }
    }

    private static void add(ObjectNode paths, UriMatchTemplate prefix, AnnotationMetadata method) {
        String mapping = method.getAnnotationNameByStereotype(HttpMethodMapping.class).orElse("");
        String verb = NameUtils.getSimpleName(mapping).toLowerCase(Locale.ROOT);
        String path =
                prefix.nest(method.stringValue(HttpMethodMapping.class).orElse("/")).toPathString();
        if (paths.path(path).path(verb) instanceof ObjectNode operation) {
            EndpointRule rule = EndpointRule.of(method);
            if (rule.level() == null
                    || !rule.isValid(verb.equals("get"), path.startsWith("/v1/"))) {
                return;
            }
            ArrayNode security = operation.putArray("security");
            for (List<String> schemes : alternatives(rule.level())) {
                ObjectNode requirement = security.addObject();
                schemes.forEach(requirement::putArray);
            }
            operation.put("x-role", rule.role() == null ? "none" : rule.role().label());
        }
    }

    /// An empty alternative means that an agent without configured credentials accepts the request
    /// from some addresses.
    private static List<List<String>> alternatives(AccessLevel level) {
        return switch (level) {
            case OPEN, PUBLIC, TOKEN -> List.of();
            case AUTHENTICATED -> List.of(List.of(PASSWORD), List.of(CERTIFICATE), List.of(TOKEN));
            case OPERATOR ->
                    List.of(List.of(PASSWORD), List.of(CERTIFICATE), List.of(TOKEN), List.of());
            case DASHBOARD ->
                    List.of(
                            List.of(OPERATOR_HEADER, PASSWORD),
                            List.of(OPERATOR_HEADER, TOKEN),
                            List.of(OPERATOR_HEADER, CERTIFICATE),
                            List.of(OPERATOR_HEADER));
            case MEMBER -> List.of(List.of(PASSWORD), List.of());
        };
    }
}

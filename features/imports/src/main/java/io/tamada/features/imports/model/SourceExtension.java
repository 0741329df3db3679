package io.tamada.features.imports.model;

/// An extension that the source has, and the schema of its objects.
public record SourceExtension(String name, String schema) {}

/// This package defines the documents that describe backups in the REST API and in etcd.
@NullMarked
package io.tamada.features.backup.report;

import org.jspecify.annotations.NullMarked;

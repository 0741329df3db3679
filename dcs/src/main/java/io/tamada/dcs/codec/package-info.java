/// Converts between Patroni's JSON documents in the DCS and the core's types, field by field.
/// Documents from other writers are parsed leniently, and an unreadable document never invalidates
/// the rest of the cluster view.
@NullMarked
package io.tamada.dcs.codec;

import org.jspecify.annotations.NullMarked;

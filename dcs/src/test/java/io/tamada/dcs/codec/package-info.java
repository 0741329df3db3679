/// Tests of reading and writing Patroni's DCS documents.
@NullMarked
package io.tamada.dcs.codec;

import org.jspecify.annotations.NullMarked;

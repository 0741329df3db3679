/// This package stores encrypted secrets in etcd, so that they reach every member.
@NullMarked
package io.tamada.dcs.secret;

import org.jspecify.annotations.NullMarked;

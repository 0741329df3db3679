/// A small location API, like those of hosting platforms, for demonstrations and tests. It lists
/// the addresses of an application's instances, and can return faulty responses on purpose.
@NullMarked
package io.tamada.cli.locationapi;

import org.jspecify.annotations.NullMarked;

/// The `explain` command, which describes rule codes. The descriptions are in the resource
/// `rules.txt`, which only this command reads.
@NullMarked
package io.tamada.cli.explain;

import org.jspecify.annotations.NullMarked;

/// This package writes files so that a crash leaves either the old or the new content.
@NullMarked
package io.tamada.platform.files;

import org.jspecify.annotations.NullMarked;

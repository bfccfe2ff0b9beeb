/** JSONPath and the legacy paths of Redis: parser, evaluation, and changes of the matches. */
@NullMarked
package io.miniredis.server.value.json.path;

import org.jspecify.annotations.NullMarked;

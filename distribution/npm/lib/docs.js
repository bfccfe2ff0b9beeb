'use strict';

/** The prefix for the path of a page in messages. A placeholder until the first release. */
exports.DOCS_URL = 'https://github.com/mini-redis/mini-redis/blob/main/';

'use strict';
const { startWorkerServers } = require('./index.js');

module.exports = () => startWorkerServers();

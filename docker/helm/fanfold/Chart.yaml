apiVersion: v2
name: fanfold
description: MapReduce for TypeScript, without a single point of failure
type: application
version: 0.9.0
appVersion: "0.9.0"

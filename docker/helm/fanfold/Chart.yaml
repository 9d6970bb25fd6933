apiVersion: v2
name: fanfold
description: MapReduce for TypeScript, without a single point of failure
type: application
version: 0.11.0
appVersion: "0.11.0"

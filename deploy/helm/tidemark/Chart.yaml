apiVersion: v2
name: tidemark
description: Backups, expiry, verification, restore rehearsals and WAL streaming for PostgreSQL clusters
type: application
version: 2.0.0
appVersion: 2.0.0
# Jobs that count failures for each index came with this version.
kubeVersion: ">=1.29.0-0"

# SPDX-License-Identifier: Apache-2.0
# tests/lint/openapi.py compares this file with the routes in the source, and tests/cli/openapi.py with a running node.
openapi: 3.1.0
info:
  title: quorumd
  version: "0.4.0"
  license: {name: Apache-2.0, identifier: Apache-2.0}
  description: >-
    The HTTP API of one node; http-api.md is its introduction. An operation's tags name the listeners that serve it.
    On the socket, only root may use an operation with x-root. The console needs a session, except to sign in.
    Later releases may add keys to answers. Times that end in unix_ms are milliseconds since 1970.
servers:
  - {url: "http://localhost", description: "The unix socket api.socket, by default /run/quorumd/api.sock"}
  - {url: "http://{node}:{port}", description: api.port, variables: {node: {default: localhost}, port: {default: "9010"}}}
  - {url: "https://{node}:{port}", description: console.port, variables: {node: {default: localhost}, port: {default: "9443"}}}
tags:
  - {name: socket, description: Served at api.socket.}
  - {name: port, description: "Served at api.port, without TLS or a password."}
  - {name: console, description: "Served at console.port, beside the files of its page."}
security: [{}, {session: []}]

paths:
  /v1/status:
    get:
      operationId: getStatus
      summary: The state of the cluster as this node sees it
      tags: [socket, console]
      responses:
        "200":
          description: The status.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/events:
    get:
      operationId: watchStatus
      summary: The status at every change
      description: While quorumd is away, the line is an Error. At most 64 streams are open; another one gets 503.
      tags: [socket]
      responses:
        "200":
          description: An endless stream with one Status in each line, and an empty line every 5 s.
          content: {application/x-ndjson: {schema: {type: string}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/why:
    get:
      operationId: getWhy
      summary: Why there is quorum or not, and why a group is not as wanted
      tags: [socket, console]
      responses:
        "200":
          description: Sentences for people.
          content: {application/json: {schema: {$ref: "#/components/schemas/Why"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/log:
    get:
      operationId: getLog
      summary: This node's log
      tags: [socket, console]
      parameters:
        - {in: query, name: since, description: The number of the first line., schema: {type: integer, minimum: 0}}
        - {in: query, name: least, description: The lowest level., schema: {$ref: "#/components/schemas/Level"}}
        - {in: query, name: wait, description: Seconds to wait for a line., schema: {type: integer, minimum: 0, maximum: 20}}
      responses:
        "200":
          description: At most 64 lines.
          content: {application/json: {schema: {$ref: "#/components/schemas/Log"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/history:
    get:
      operationId: getHistory
      summary: The failover log of all nodes
      tags: [socket, console]
      responses:
        "200":
          description: Starts of groups, the oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/History"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/groups:
    get:
      operationId: listGroups
      summary: All groups
      tags: [socket, console]
      responses:
        "200":
          description: The groups.
          content: {application/json: {schema: {$ref: "#/components/schemas/Groups"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/groups/{name}:
    parameters: [{$ref: "#/components/parameters/name"}]
    get:
      operationId: getGroup
      summary: One group, or a farm with its instances
      tags: [socket, console]
      responses:
        "200":
          description: The group or farm.
          content: {application/json: {schema: {$ref: "#/components/schemas/GroupOrFarm"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/groups/{name}/output:
    parameters: [{$ref: "#/components/parameters/name"}]
    get:
      operationId: getOutput
      summary: What a group's resources printed, on all nodes
      tags: [socket]
      x-root: true
      parameters:
        - {in: query, name: resource, description: Only this resource., schema: {type: string}}
      responses:
        "200":
          description: The lines, the oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/Output"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/disks:
    get:
      operationId: getDisks
      summary: The SCSI and NVMe disks that each node sees
      tags: [socket]
      x-root: true
      responses:
        "200":
          description: Only the nodes that have answered.
          content: {application/json: {schema: {$ref: "#/components/schemas/Disks"}}}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/config/history:
    get:
      operationId: getConfigHistory
      summary: The versions of the cluster configuration, and who ordered what
      tags: [socket]
      responses:
        "200":
          description: The oldest first.
          content: {application/json: {schema: {$ref: "#/components/schemas/ConfigHistory"}}}
        default: {$ref: "#/components/responses/Error"}
  /v1/config:
    get:
      operationId: getConfig
      summary: The cluster configuration
      tags: [socket]
      parameters:
        - {in: query, name: digest, description: An earlier version from the history., schema: {$ref: "#/components/schemas/Digest"}}
      responses:
        "200":
          description: Its text and version.
          content: {application/json: {schema: {$ref: "#/components/schemas/Config"}}}
        default: {$ref: "#/components/responses/Refusal"}
    post:
      operationId: replaceConfig
      summary: Replace the cluster configuration
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [from, text]
              properties:
                from: {$ref: "#/components/schemas/Version"}
                text: {type: string, description: YAML.}
                is_off: {type: integer, description: The id of a node in maintenance whose machine is switched off.}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/handover:
    post:
      operationId: handOver
      summary: Make another node the leader
      description: The single script of `group` moves with it. The console needs console.actions.
      tags: [socket, console]
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                to: {type: [string, integer, "null"], description: A node's name or id; null means any.}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/quorum/force:
    post:
      operationId: forceQuorum
      summary: Force quorum on this node
      description: If a majority is alive elsewhere, both sides run.
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [confirm]
              properties:
                confirm: {const: the others are off}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/groups/{name}/move:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: moveGroup
      summary: Move a group
      description: Answers when the leader has accepted the order. Poll the group for the result.
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                to: {type: [string, integer, "null"], description: A node's name or id; null means any.}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/groups/{name}/reset:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: resetGroup
      summary: Clear the failures of a group, or of one resource
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              properties:
                resource: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/groups/{name}/fail:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: failResource
      summary: Fail a resource, as if its check had failed
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [resource]
              properties:
                resource: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/groups/{name}/start:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: startGroup
      summary: Clear the failures of a group or farm, and start it
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                resource: {type: string, description: Only this resource.}
                wait: {type: boolean, description: Answer when the group is at rest. Ignored with `resource`.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/stop:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: stopGroup
      summary: Stop a group or farm
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                resource: {type: string, description: Only this resource.}
                wait: {type: boolean, description: Answer when the group is at rest. Ignored with `resource`.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/owners:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: setOwners
      summary: Set the possible and preferred owners
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                owners: {type: [array, "null"], items: {type: string}, description: Null removes the setting.}
                preferred_owners: {type: [array, "null"], items: {type: string}, description: Likewise.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/add:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: addGroup
      summary: Add a group
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [group]
              additionalProperties: false
              properties:
                group: {type: object, description: The settings of a group in quorumd.yaml(5).}
                scripts: {type: object, additionalProperties: {type: string}, description: Texts by name.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/restart:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: restartGroup
      summary: Begin to restart a group, or one resource, on its node
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                resource: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/nodes/{name}/restart:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: restartNode
      summary: Begin to restart quorumd on a node, and leave its groups running
      tags: [socket]
      x-root: true
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/nodes/{name}/stop:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: stopNode
      summary: Begin to shut quorumd down on a node
      tags: [socket]
      x-root: true
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /v1/groups/{name}/remove:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: removeGroup
      summary: Delete a group or farm
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/resources/add:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: addResource
      summary: Add a resource
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [resource, settings]
              additionalProperties: false
              properties:
                resource: {type: string}
                settings: {type: object, description: "By the keys of `quorumctl resource set`; null removes one."}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/resources/set:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: setResource
      summary: Change settings of a resource
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [resource, settings]
              additionalProperties: false
              properties:
                resource: {type: string}
                settings: {type: object, description: "By the keys of `quorumctl resource set`; null removes one."}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/groups/{name}/resources/remove:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: removeResource
      summary: Delete a resource
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [resource]
              additionalProperties: false
              properties:
                resource: {type: string}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/nodes/{name}/pause:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: pauseNode
      summary: Pause or drain a node
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                drain: {type: boolean}
                wait: {type: boolean, description: Answer when a drained node's groups have left.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/nodes/{name}/resume:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: resumeNode
      summary: Resume a paused node
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/nodes/{name}/maintenance/on:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: beginMaintenance
      summary: Put a node's groups into maintenance
      description: Answers when that node has taken the order, or fails after 30 s.
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                group: {type: string, description: Only this group or farm.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/nodes/{name}/maintenance/off:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: endMaintenance
      summary: End the maintenance of a node's groups
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                group: {type: string, description: Only this group or farm.}
                is_off: {type: boolean, description: That machine is switched off.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/nodes/{name}/add:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: addNode
      summary: Add a node
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [id, addresses]
              additionalProperties: false
              properties:
                id: {type: integer, minimum: 1, maximum: 64}
                addresses: {type: array, items: {type: string}}
                weight: {type: integer, minimum: 0, maximum: 15}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/nodes/{name}/remove:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: removeNode
      summary: Remove a node
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/quorum/set:
    post:
      operationId: setQuorum
      summary: Change the quorum model or the votes
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                model: {enum: [node_majority, node_and_disk, node_and_witness, disk_only]}
                dynamic: {type: boolean}
                lower_priority_node: {type: [string, "null"]}
                weights: {type: object, additionalProperties: {type: integer}, description: Weights by node.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/networks/{name}/set:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: setNetwork
      summary: Name a network, or change it
      description: Null removes a setting.
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                subnet: {type: [string, array], items: {type: string}}
                role: {type: [string, "null"]}
                metric: {type: [string, integer, "null"]}
                carries: {type: [string, array, "null"], items: {type: string}}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/networks/{name}/forget:
    parameters: [{$ref: "#/components/parameters/name"}]
    post:
      operationId: forgetNetwork
      summary: Remove a network's settings
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/scripts/push:
    post:
      operationId: pushScripts
      summary: Add or replace scripts of the cluster configuration
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [scripts]
              additionalProperties: false
              properties:
                scripts: {type: object, additionalProperties: {type: string}, description: Texts by name.}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/scripts/remove:
    post:
      operationId: removeScripts
      summary: Remove such scripts
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [names]
              additionalProperties: false
              properties:
                names: {type: array, items: {type: string}}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/cluster/stop:
    post:
      operationId: stopCluster
      summary: Stop all groups until the cluster is started
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/cluster/start:
    post:
      operationId: startCluster
      summary: Start the groups that were stopped with the cluster
      tags: [socket]
      x-root: true
      requestBody:
        content:
          application/json:
            schema:
              type: object
              additionalProperties: false
              properties:
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/config/apply:
    post:
      operationId: applyConfig
      summary: Apply a whole cluster configuration
      description: Agents are not asked for their parameters. The order waits 12 s for a busy leader.
      tags: [socket]
      x-root: true
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [text]
              additionalProperties: false
              properties:
                text: {type: string, description: YAML without node settings.}
                keep_state: {type: boolean, description: "Keep what operators have stopped, paused or put into maintenance."}
                from: {$ref: "#/components/schemas/From"}
                dry_run: {$ref: "#/components/schemas/DryRun"}
      responses:
        "200": {$ref: "#/components/responses/Order"}
        default: {$ref: "#/components/responses/OrderRefusal"}
  /v1/group:
    get:
      operationId: getSingleGroup
      summary: Whether the single script of `group` runs on the leader
      description: The reply is busy before it is online, and heir-silent if it failed. Without networks it is about this node.
      tags: [socket]
      responses:
        "200": {$ref: "#/components/responses/Reply"}
        default: {$ref: "#/components/responses/Refusal"}
  /health:
    get:
      operationId: getHealth
      summary: Whether the single script of `group` is online on this node
      tags: [socket]
      responses:
        "200":
          description: It is.
          content: {application/json: {schema: {$ref: "#/components/schemas/Status"}}}
        "503":
          description: It is not, or quorumd is away. With `groups` this is always the answer.
          content:
            application/json:
              schema: {anyOf: [{$ref: "#/components/schemas/Status"}, {$ref: "#/components/schemas/Error"}]}
  /ready/{name}:
    parameters: [{$ref: "#/components/parameters/name"}]
    get:
      operationId: getReady
      summary: Whether the whole group is online on this node
      tags: [socket, port]
      responses:
        "200": {description: It is., content: {text/plain: {schema: {type: string}}}}
        "404": {description: It is not., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Error"}
    head:
      operationId: headReady
      summary: The same without a body
      tags: [socket, port]
      responses:
        "200": {description: It is.}
        "404": {description: It is not.}
  /var/modules/{name}/ready.txt:
    parameters: [{$ref: "#/components/parameters/name"}]
    get:
      operationId: getReadyFile
      summary: The same, at the path of SafeKit
      tags: [socket, port]
      responses:
        "200": {description: It is., content: {text/plain: {schema: {type: string}}}}
        "404": {description: It is not., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Error"}
    head:
      operationId: headReadyFile
      summary: The same without a body
      tags: [socket, port]
      responses:
        "200": {description: It is.}
        "404": {description: It is not.}
  /metrics:
    get:
      operationId: getMetrics
      summary: The metrics of metrics.md, in Prometheus' text format
      tags: [socket, port]
      responses:
        "200": {description: The metrics., content: {text/plain: {schema: {type: string}}}}
        default: {$ref: "#/components/responses/Error"}
    head:
      operationId: headMetrics
      summary: The same without a body
      tags: [socket, port]
      responses:
        "200": {description: quorumd answers.}
  /session:
    post:
      operationId: signIn
      summary: Sign in to the console
      description: 401 means a wrong password, and 429 too many of them.
      tags: [console]
      security: []
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password]
              properties:
                password: {type: string}
      responses:
        "200":
          description: A session of 12 hours.
          content: {application/json: {schema: {$ref: "#/components/schemas/Session"}}}
        default: {$ref: "#/components/responses/Error"}
    delete:
      operationId: signOut
      summary: End this session
      tags: [console]
      security: [{session: []}]
      responses:
        "200": {description: It has ended.}
        default: {$ref: "#/components/responses/Error"}
  /commands/group-start:
    post:
      operationId: commandGroupStart
      summary: Start a group
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/group-stop:
    post:
      operationId: commandGroupStop
      summary: Stop a group
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/group-reset:
    post:
      operationId: commandGroupReset
      summary: Clear a group's failures
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/node-pause:
    post:
      operationId: commandNodePause
      summary: Pause a node
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/node-drain:
    post:
      operationId: commandNodeDrain
      summary: Drain a node
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/node-resume:
    post:
      operationId: commandNodeResume
      summary: Resume a node
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/group-move:
    post:
      operationId: commandGroupMove
      summary: Move a group
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [name]
              properties:
                name: {type: string}
                to: {type: [string, "null"]}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/group-output:
    post:
      operationId: commandGroupOutput
      summary: Read what a group's resources printed
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password, name]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
                name: {type: string, description: A group or a farm's instance.}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/resource-show:
    post:
      operationId: commandResourceShow
      summary: Read a resource with its settings
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password, name, resource]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
                name: {type: string, description: A group or a farm's instance.}
                resource: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/config-show:
    post:
      operationId: commandConfigShow
      summary: Read the cluster configuration
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/config-check:
    post:
      operationId: commandConfigCheck
      summary: Check a configuration
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password, text]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
                text: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/config-plan:
    post:
      operationId: commandConfigPlan
      summary: Predict what a configuration would do
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password, text]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
                text: {type: string}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/config-diff:
    post:
      operationId: commandConfigDiff
      summary: Compare a configuration with the one in force
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password, text, from]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
                text: {type: string}
                from: {$ref: "#/components/schemas/From"}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}
  /commands/config-apply:
    post:
      operationId: commandConfigApply
      summary: Apply a configuration
      tags: [console]
      security: [{session: []}]
      requestBody:
        required: true
        content:
          application/json:
            schema:
              type: object
              required: [password, text, from]
              properties:
                password: {$ref: "#/components/schemas/SecondPassword"}
                text: {type: string}
                from: {$ref: "#/components/schemas/From"}
      responses:
        "200": {$ref: "#/components/responses/Command"}
        default: {$ref: "#/components/responses/CommandRefusal"}

components:
  securitySchemes:
    session: {type: http, scheme: bearer, description: The token of POST /session. Only the console uses it.}
  parameters:
    name: {in: path, name: name, required: true, schema: {type: string, maxLength: 63}}
  responses:
    Error:
      description: The request failed. Status 503 means that quorumd is away.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
    Reply:
      description: Done.
      content: {application/json: {schema: {$ref: "#/components/schemas/Reply"}}}
    Refusal:
      description: Not done. With status 504 it is not cancelled either.
      content:
        application/json:
          schema: {anyOf: [{$ref: "#/components/schemas/Reply"}, {$ref: "#/components/schemas/Error"}]}
    Order:
      description: Done, or it already was so.
      content: {application/json: {schema: {$ref: "#/components/schemas/Order"}}}
    OrderRefusal:
      description: >-
        Not done: 400 usage; 403 forbidden; 404 not-found; 409 refused, failed, stale, busy, no-view or would-lose;
        422 invalid; 503 unreachable; 504 timeout, which does not cancel the order.
      content:
        application/json:
          schema: {anyOf: [{$ref: "#/components/schemas/Order"}, {$ref: "#/components/schemas/Error"}]}
    Command:
      description: The command has run, with or without success.
      content: {application/json: {schema: {$ref: "#/components/schemas/Command"}}}
    CommandRefusal:
      description: >-
        401 no session; 403 a wrong second password, or console.actions or console.configure_password_file is not set;
        409 eight commands are under way; 429 too many wrong passwords.
      content: {application/json: {schema: {$ref: "#/components/schemas/Error"}}}
  schemas:
    Digest: {type: string, pattern: "^[0-9a-f]{64}$"}
    From: {type: string, description: The digest of the only configuration that may be changed.}
    DryRun: {type: boolean, description: "Change nothing, do not ask the leader, and answer with a draft."}
    SecondPassword: {type: string, description: The one in console.configure_password_file.}
    Level: {enum: [debug, notice, warning, error]}
    Strings: {type: array, items: {type: string}}
    Name: {type: [string, "null"]}
    Version:
      type: object
      required: [epoch, version]
      properties: {epoch: {type: integer}, version: {type: integer}}
    NodeRef:
      type: [object, "null"]
      properties: {id: {type: integer}, name: {type: string}, epoch: {type: integer}}
    Error:
      type: object
      required: [error]
      properties:
        error: {type: object, required: [code, text], properties: {code: {type: string}, text: {type: string}}}
    Reply:
      type: object
      required: [reply, text, done]
      properties:
        reply:
          enum: [done, not-owner, no-such-node, heir-silent, busy, failed, no-view, would-lose, stale, invalid, alive, nowhere]
        text: {type: string}
        done: {type: boolean}
    Order:
      type: object
      required: [reply, text, done, changed, differences, lines, reasons]
      properties:
        reply:
          enum: [done, usage, forbidden, not-found, refused, failed, stale, busy, no-view, would-lose, invalid, unreachable, timeout]
        text: {type: string, description: The first reason.}
        done: {type: boolean}
        changed: {type: boolean, description: Whether the configuration has changed.}
        differences: {type: array, items: {type: object, description: "key, old and new"}}
        lines: {type: array, items: {type: string}, description: What came of it.}
        reasons: {type: array, items: {type: string}, description: Why it is not done.}
        draft: {type: object, properties: {from: {$ref: "#/components/schemas/Digest"}, text: {type: string}}}
    Session:
      type: object
      properties:
        token: {type: string}
        actions: {type: boolean, description: console.actions is on.}
        configures: {type: boolean, description: console.configure_password_file is set.}
    Command:
      type: object
      properties:
        status: {type: integer, description: The exit status that quorumctl would give.}
        lines: {$ref: "#/components/schemas/Strings"}
        document: {type: object, description: "In place of lines, from a config-show, group-output or resource-show that succeeded."}
    Why:
      type: object
      properties: {quorate: {type: boolean}, sentences: {$ref: "#/components/schemas/Strings"}}
    Log:
      type: object
      properties:
        first: {type: integer, description: Every line from this number on is still kept.}
        next: {type: integer, description: The value of `since` for the next request.}
        lines:
          type: array
          items:
            type: object
            properties:
              number: {type: integer}
              unix_ms: {type: integer}
              boot_us: {type: integer}
              level: {$ref: "#/components/schemas/Level"}
              event: {type: string, description: "What happened, for programs."}
              text: {type: string}
    Disks:
      type: object
      properties:
        nodes:
          type: array
          items:
            type: object
            properties:
              name: {type: string}
              disks: {type: array, description: World wide names., items: {type: string}}
    Output:
      type: object
      properties:
        lines:
          type: array
          items:
            type: object
            properties:
              unix_ms: {type: integer}
              node: {type: string}
              resource: {type: string}
              level: {$ref: "#/components/schemas/Level"}
              text: {type: string}
        not_kept: {type: array, items: {type: string}, description: Nodes where only the journal has it.}
    Config:
      type: object
      properties:
        configuration: {$ref: "#/components/schemas/Version"}
        in_force: {type: boolean}
        digest: {$ref: "#/components/schemas/Digest"}
        text: {type: string}
    ConfigHistory:
      type: object
      properties:
        history:
          type: array
          items:
            type: object
            properties:
              configuration: {$ref: "#/components/schemas/Version"}
              unix_s: {type: integer}
              digest: {$ref: "#/components/schemas/Digest"}
              order: {$ref: "#/components/schemas/Record"}
              orders: {type: array, items: {$ref: "#/components/schemas/Record"}, description: Other orders under it.}
    Record:
      type: [object, "null"]
      description: An order and its author.
      properties:
        order: {type: string}
        unix_ms: {type: integer}
        node: {type: string}
        by: {type: string}
        user: {type: [object, "null"], description: uid and name}
        login: {type: [object, "null"], description: The same of the login user behind sudo or su.}
        console: {type: [string, "null"], description: The browser's address.}
        outcome: {enum: [done, refused, unanswered]}
        reason: {type: [string, "null"]}
        asked_again: {type: boolean, description: "It was refused, and repeated within 2 s."}
    History:
      type: object
      properties:
        answers: {type: string, description: The node that answers.}
        history:
          type: array
          items:
            type: object
            properties:
              unix_ms: {type: integer, description: The other times count from here.}
              group: {type: string}
              node: {type: string}
              from: {$ref: "#/components/schemas/Name"}
              cause: {enum: [first, stopped, lost], description: "lost: the former owner left the membership."}
              motive:
                enum: [failed, by-hand, failback, drain, shutdown, owners, room, together, after, null]
                description: >-
                  Why the former owner stopped the group. owners: the configuration no longer allows that node. room: the
                  constraint apart. null: unknown; the alert group-moved waits 0.5 s for it, the history longer.
              reason: {type: string}
              phases:
                type: array
                items:
                  type: object
                  properties:
                    name: {enum: [heard, missed, quorum, leaves, recovers, starts, online, ends]}
                    ms: {type: integer}
                    text: {type: string}
              resources:
                type: array
                items:
                  type: object
                  properties:
                    name: {type: string}
                    begun_ms: {type: [integer, "null"]}
                    online_ms: {type: [integer, "null"]}
    Status:
      type: object
      required: [version, cluster, node, health, nodes, warnings]
      properties:
        version: {type: string}
        cluster: {type: string}
        node: {$ref: "#/components/schemas/NodeRef"}
        sequence: {type: integer}
        health: {enum: [healthy, degraded, no-quorum, no-owner]}
        warnings:
          type: array
          items:
            type: object
            properties:
              code: {type: string}
              text: {type: string}
              about: {type: string, description: "The node, link, network, path or group, if there can be several."}
        owner: {$ref: "#/components/schemas/NodeRef", description: The leader; without networks the disk holder.}
        mine: {type: boolean, description: This node is that one.}
        epoch: {type: [integer, "null"], description: "Its epoch, if mine."}
        online: {type: boolean, description: "Mine, and the single script is online. Always false with `groups`."}
        group: {type: [object, "null"], description: "The single script: name, node, state, failed."}
        groups: {type: [array, "null"], items: {$ref: "#/components/schemas/Group"}, description: Only up to failover.}
        nodes:
          type: array
          items:
            type: object
            description: Without networks a node has only the first five.
            properties:
              id: {type: integer}
              name: {type: string}
              self: {type: boolean}
              owner: {type: boolean}
              version: {type: [string, "null"], description: "Of the quorumd that runs there; null if it is not heard, has not told it yet, or is older than 0.4.0."}
              before_0_4: {type: boolean, description: Its quorumd is known to be older than 0.4.0.}
              state: {type: string, description: "up, joining, down, leaving, left, held or stuck"}
              member: {type: boolean}
              rejoining: {type: boolean, description: "Its quorumd has restarted, and the view still has the one before."}
              paused: {type: boolean}
              weight: {type: integer}
              vote: {type: integer}
              has_vote: {type: [boolean, "null"]}
              unfit: {enum: [null, reset, stop-stuck, no-exec, lossy, flaps, store, configuration], description: The gravest cause.}
              incarnation: {type: [integer, "null"]}
              configuration: {type: [object, "null"], description: Its epoch and version.}
              store: {type: [string, "null"], description: The condition of its state store.}
              replayed: {type: integer}
              links: {type: array, items: {type: object}, description: "For each network: up, losses, round trips."}
        quorum:
          type: [object, "null"]
          properties:
            model: {type: string}
            quorate: {type: boolean}
            votes_present: {type: integer}
            votes_needed: {type: integer}
            votes_total: {type: integer}
            dynamic: {type: boolean}
            lower_priority_node: {$ref: "#/components/schemas/NodeRef"}
            extra: {type: [object, "null"], description: "The tiebreaker, with its kind, vote and holder."}
            changing: {type: boolean}
            forced: {type: [object, "null"], description: "node, unix_s, and whether it is over"}
        view: {type: [object, "null"], description: "The membership, with its epoch, leader and members."}
        networks: {type: [array, "null"], description: This node's addresses with their counters.}
        packets: {type: [object, "null"], description: "Received packets: ok, or by the reason of their refusal."}
        witness: {type: [object, "null"], description: What `quorumctl witness status` shows.}
        margin: {type: object, description: "What is left of the lease, and how long renewals take."}
        reset: {type: object, description: What resets this machine.}
        times: {type: object, description: The times in milliseconds.}
        arbitration: {type: [object, "null"], description: The last decision about leadership.}
        state: {type: string, description: This node's role at the quorum disk. It says nothing about groups.}
        hold: {type: object, description: Why this node does not take the quorum disk.}
        heir: {type: [integer, "null"], description: The id of the successor in a hand-over of the disk.}
        lease: {type: [object, "null"], description: The lease on the quorum disk.}
        disk: {type: object, description: The quorum disk and its reservation.}
        paths: {type: array, description: The paths to it.}
        stats: {type: object, description: Counters of its arbitration.}
        incarnation: {type: integer}
        log_next: {type: integer, description: The number of the next line of the log.}
    Groups:
      type: object
      properties:
        answers: {type: string, description: The node that answers.}
        leader: {$ref: "#/components/schemas/Name"}
        groups: {type: array, items: {$ref: "#/components/schemas/Group"}}
    GroupOrFarm:
      anyOf:
        - {$ref: "#/components/schemas/Group"}
        - type: object
          required: [instances]
          properties:
            name: {type: string}
            answers: {type: string}
            leader: {$ref: "#/components/schemas/Name"}
            instances: {type: array, items: {$ref: "#/components/schemas/Group"}}
    Group:
      type: object
      required: [name, state, node, wanted, good]
      properties:
        name: {type: string}
        state:
          enum: [unknown, offline, online pending, online, suspended, partial online, offline pending, failed, stuck]
        node: {type: [string, "null"], description: The owner.}
        why: {type: string, description: Why it runs nowhere.}
        wanted: {enum: [online, offline]}
        good: {type: boolean, description: It is as wanted.}
        since_unix_ms: {type: [integer, "null"]}
        failures: {type: array, items: {$ref: "#/components/schemas/Failure"}, description: The newest first.}
        farm: {type: [string, "null"], description: The farm that it is an instance of.}
        standby:
          type: [object, "null"]
          description: The other possible owners that do not shut down, by the answer of their standby probes.
          properties:
            "yes": {$ref: "#/components/schemas/Strings"}
            unknown: {$ref: "#/components/schemas/Strings"}
            perhaps: {type: array, items: {type: object, description: "node, resource and reason"}}
            "no": {type: array, items: {type: object, description: "node, resource and reason"}}
        on_quorum_loss: {enum: [suspend, stop]}
        could_run_twice: {type: [string, "null"], description: "Its last stop here was too slow, and nothing resets this machine."}
        failover:
          type: [object, "null"]
          description: What happens if its node fails. Null if it has no node, is an instance of a farm, or the leader has not said it.
          properties:
            to: {type: [string, "null"], description: The node that it would most likely go to.}
            none_because: {enum: [null, quorum, maintenance, only-owner, no-owner, failed, relations, standby]}
            kept_out_by: {enum: [null, reservations, watchdog, nothing], description: What stops its node if that hangs.}
            text: {type: string}
        ready: {type: boolean, description: What /ready says on the node that answers.}
        here: {type: string, description: Its state on that node.}
        held_ms: {type: integer, description: For how long that node is banned.}
        pending: {type: boolean, description: Its state will change by itself.}
        maintenance: {type: [string, "null"], description: The node where it is in maintenance.}
        left_alone: {type: [boolean, "null"], description: That maintenance is in effect.}
        text: {type: string, description: "What is wrong, and the remedy."}
        owners: {$ref: "#/components/schemas/Strings"}
        preferred_owners: {$ref: "#/components/schemas/Strings"}
        random_seed: {type: [integer, "null"]}
        start_at: {enum: [wait, challenge]}
        stopped_with_cluster: {type: boolean}
        priority: {type: integer}
        anti_affinity_class_names: {$ref: "#/components/schemas/Strings"}
        apart: {$ref: "#/components/schemas/Strings"}
        after: {$ref: "#/components/schemas/Strings"}
        together: {$ref: "#/components/schemas/Strings"}
        token: {type: integer, description: The fencing token.}
        culprit: {type: [string, "null"], description: The resource that failed.}
        reason: {type: [string, "null"]}
        reason_code:
          description: What `reason` says, for programs. Of a node before 0.4.0, only waits and degraded are known.
          enum: [null, failed, failed-by-order, waits, degraded, slow-check, check-repeated, not-suspended, not-stopped,
                 unkillable, disks-lost, evicted, not-configured, pending, fails-in-maintenance, no-memory]
        given_up:
          description: It runs nowhere because it failed on every possible owner, or more often than failover_threshold allows.
          enum: [null, everywhere, too-often]
        told_by: {type: [string, "null"], description: "The node that culprit, reason and the resources' states are from."}
        stops_on: {type: [string, "null"], description: Where a group without an owner still stops or is stuck.}
        resources: {type: array, items: {$ref: "#/components/schemas/Resource"}}
        answers: {type: string, description: Only when one group was asked for.}
        leader: {type: [string, "null"], description: Likewise.}
    Resource:
      type: object
      properties:
        name: {type: string}
        type: {type: string}
        agent: {type: string}
        address: {type: [string, "null"], description: The service address that it sets.}
        needs: {$ref: "#/components/schemas/Strings"}
        wanted: {enum: [online, offline]}
        state: {type: [string, "null"]}
        reason: {type: [string, "null"]}
        failures: {type: array, items: {$ref: "#/components/schemas/Failure"}}
        checks: {type: [object, "null"], description: "node, count, last_us, mean_us and longest_us"}
    Failure:
      type: object
      properties:
        resource: {type: string}
        node: {type: string}
        count: {type: integer}
        slow_checks: {type: integer, description: Checks in a row that have timed out.}
        unix_ms: {type: integer, description: Of the last failure.}
        text: {type: string, description: It ends with the agent's last line.}

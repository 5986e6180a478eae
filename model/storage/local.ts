/**
 * Node-local volumes: directories on the node's disk, and files that the kubelet writes. Part of model/storage.ts.
 *
 * States: directory: absent, there. files: unread, read (initial: absent, unread).
 * Time:   none; properties/kubernetes/storage/local.ts bounds how soon the files follow their objects.
 * Errors: none of their own.
 * Source: kubernetes.io, "Volumes": emptyDir, hostPath, configMap, secret, downwardAPI, projected; pkg/volume, v1.36.
 */
import { assign, setup } from "xstate"
import { assigning, described } from "#model/described.ts"
import type { EventOf, Judged } from "#model/events.ts"
import { typed } from "#model/typed.ts"

export interface Directory { readonly records: number }
type DirectoryEvent = Judged<EventOf<"directory">>
const ofDirectory = typed<Directory, DirectoryEvent>()

export const directory = setup({
  types: { context: {} as Directory, events: {} as DirectoryEvent },
  guards: {
    findsAll: described(
      "event.records equals context.records.",
      ofDirectory.when("directory.read", (context, { records }) => records === context.records)
    ),
    addsOne: described(
      "event.records is context.records + 1.",
      ofDirectory.when("directory.written", (context, { records }) => records === context.records + 1)
    )
  },
  actions: {
    read: () => {},
    write: assigning(
      "Sets context.records to event.records.",
      ofDirectory.take("directory.written", (_context, { records }) => ({ records }))
    ),
    empty: assign({ records: 0 })
  }
}).createMachine({
  id: "storage.directory",
  context: { records: 0 },
  initial: "absent",
  states: {
    absent: {
      description: "The directory has not been used, or was lost with its pod or the disk.",
      on: {
        "directory.read": { guard: "findsAll", target: "there", actions: "read" },
        "directory.written": { guard: "addsOne", target: "there", actions: "write" }
      }
    },
    there: {
      description: "The next container reads what the previous one wrote, even after a reboot.",
      on: {
        "directory.read": { guard: "findsAll", actions: "read" },
        "directory.written": { guard: "addsOne", actions: "write" },
        "directory.lost": { target: "absent", actions: "empty" }
      }
    }
  }
})

export interface Files { readonly content: string | undefined }
type FilesEvent = Judged<EventOf<"files">>
const ofFiles = typed<Files, FilesEvent>()

export const files = setup({
  types: { context: {} as Files, events: {} as FilesEvent },
  guards: {
    isNews: described(
      "event.content differs from context.content, which is absent at first.",
      ofFiles.when("files.read", (context, { content }) => content !== context.content)
    )
  },
  actions: {
    remember: assigning(
      "Sets context.content to event.content.",
      ofFiles.take("files.read", (_context, { content }) => ({ content }))
    )
  }
}).createMachine({
  id: "storage.files",
  context: { content: undefined },
  initial: "unread",
  states: {
    unread: { description: "The container has not read the files.",
      on: { "files.read": { guard: "isNews", target: "read", actions: "remember" } } },
    read: { description: "The container has read a consistent snapshot of the files. Only changes emit events.",
      on: { "files.read": { guard: "isNews", actions: "remember" } } }
  }
})

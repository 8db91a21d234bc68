/*eslint-disable block-scoped-var, id-length, no-control-regex, no-magic-numbers, no-mixed-operators, no-prototype-builtins, no-redeclare, no-shadow, no-var, sort-vars, default-case, jsdoc/require-param*/
import $protobuf from "protobufjs/minimal.js";

const $Reader = $protobuf.Reader, $Writer = $protobuf.Writer, $util = $protobuf.util;
const $Object = $util.global.Object, $undefined = $util.global.undefined, $Error = $util.global.Error, $RangeError = $util.global.RangeError, $TypeError = $util.global.TypeError, $Number = $util.global.Number, $parseInt = $util.global.parseInt, $Array = $util.global.Array, $String = $util.global.String, $BigInt = $util.global.BigInt, $Boolean = $util.global.Boolean;

const $root = $protobuf.roots["rookery"] || ($protobuf.roots["rookery"] = {});

export const rookery = $root.rookery = (() => {

    const rookery = {};

    rookery.Transaction = (function() {

        const Transaction = function (properties) {
            this.tallies = [];
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Transaction.prototype.session = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
        Transaction.prototype.xid = 0;
        Transaction.prototype.timeMs = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
        Transaction.prototype.failure = null;
        Transaction.prototype.create = null;
        Transaction.prototype["delete"] = null;
        Transaction.prototype.setData = null;
        Transaction.prototype.setAcl = null;
        Transaction.prototype.createSession = null;
        Transaction.prototype.closeSession = null;
        Transaction.prototype.multi = null;
        Transaction.prototype.format = null;
        Transaction.prototype.tallies = $util.emptyArray;

        let $oneOfFields;

        $Object.defineProperty(Transaction.prototype, "change", {
            get: $util.oneOfGetter($oneOfFields = ["failure", "create", "delete", "setData", "setAcl", "createSession", "closeSession", "multi"]),
            set: $util.oneOfSetter($oneOfFields)
        });

        Transaction.create = function(properties) {
            return new Transaction(properties);
        };

        Transaction.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.session != null && $Object.hasOwnProperty.call(message, "session") && (typeof message.session === "object" ? message.session.low || message.session.high : message.session !== 0))
                writer.uint32(9).fixed64(message.session);
            if (message.xid != null && $Object.hasOwnProperty.call(message, "xid") && message.xid !== 0)
                writer.uint32(16).sint32(message.xid);
            if (message.timeMs != null && $Object.hasOwnProperty.call(message, "timeMs") && (typeof message.timeMs === "object" ? message.timeMs.low || message.timeMs.high : message.timeMs !== 0))
                writer.uint32(24).uint64(message.timeMs);
            if (message.failure != null && $Object.hasOwnProperty.call(message, "failure"))
                writer.uint32(32).sint32(message.failure);
            if (message.create != null && $Object.hasOwnProperty.call(message, "create"))
                $root.rookery.Create.encode(message.create, writer.uint32(42).fork(), _depth + 1).ldelim();
            if (message["delete"] != null && $Object.hasOwnProperty.call(message, "delete"))
                $root.rookery.Delete.encode(message["delete"], writer.uint32(50).fork(), _depth + 1).ldelim();
            if (message.setData != null && $Object.hasOwnProperty.call(message, "setData"))
                $root.rookery.SetData.encode(message.setData, writer.uint32(58).fork(), _depth + 1).ldelim();
            if (message.setAcl != null && $Object.hasOwnProperty.call(message, "setAcl"))
                $root.rookery.SetAcl.encode(message.setAcl, writer.uint32(66).fork(), _depth + 1).ldelim();
            if (message.createSession != null && $Object.hasOwnProperty.call(message, "createSession"))
                $root.rookery.CreateSession.encode(message.createSession, writer.uint32(74).fork(), _depth + 1).ldelim();
            if (message.closeSession != null && $Object.hasOwnProperty.call(message, "closeSession"))
                $root.rookery.CloseSession.encode(message.closeSession, writer.uint32(82).fork(), _depth + 1).ldelim();
            if (message.multi != null && $Object.hasOwnProperty.call(message, "multi"))
                $root.rookery.Multi.encode(message.multi, writer.uint32(90).fork(), _depth + 1).ldelim();
            if (message.format != null && $Object.hasOwnProperty.call(message, "format"))
                $root.rookery.Format.encode(message.format, writer.uint32(98).fork(), _depth + 1).ldelim();
            if (message.tallies != null && message.tallies.length)
                for (let i = 0; i < message.tallies.length; ++i)
                    $root.rookery.Tally.encode(message.tallies[i], writer.uint32(106).fork(), _depth + 1).ldelim();
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Transaction.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Transaction();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 1)
                            break;
                        if (typeof (value = reader.fixed64()) === "object" ? value.low || value.high : value !== 0)
                            message.session = value;
                        else
                            delete message.session;
                        continue;
                    }
                case 2: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.sint32())
                            message.xid = value;
                        else
                            delete message.xid;
                        continue;
                    }
                case 3: {
                        if (wireType !== 0)
                            break;
                        if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                            message.timeMs = value;
                        else
                            delete message.timeMs;
                        continue;
                    }
                case 4: {
                        if (wireType !== 0)
                            break;
                        message.failure = reader.sint32();
                        message.change = "failure";
                        continue;
                    }
                case 5: {
                        if (wireType !== 2)
                            break;
                        message.create = $root.rookery.Create.decode(reader, reader.size(), $undefined, _depth + 1, message.create);
                        message.change = "create";
                        continue;
                    }
                case 6: {
                        if (wireType !== 2)
                            break;
                        message["delete"] = $root.rookery.Delete.decode(reader, reader.size(), $undefined, _depth + 1, message["delete"]);
                        message.change = "delete";
                        continue;
                    }
                case 7: {
                        if (wireType !== 2)
                            break;
                        message.setData = $root.rookery.SetData.decode(reader, reader.size(), $undefined, _depth + 1, message.setData);
                        message.change = "setData";
                        continue;
                    }
                case 8: {
                        if (wireType !== 2)
                            break;
                        message.setAcl = $root.rookery.SetAcl.decode(reader, reader.size(), $undefined, _depth + 1, message.setAcl);
                        message.change = "setAcl";
                        continue;
                    }
                case 9: {
                        if (wireType !== 2)
                            break;
                        message.createSession = $root.rookery.CreateSession.decode(reader, reader.size(), $undefined, _depth + 1, message.createSession);
                        message.change = "createSession";
                        continue;
                    }
                case 10: {
                        if (wireType !== 2)
                            break;
                        message.closeSession = $root.rookery.CloseSession.decode(reader, reader.size(), $undefined, _depth + 1, message.closeSession);
                        message.change = "closeSession";
                        continue;
                    }
                case 11: {
                        if (wireType !== 2)
                            break;
                        message.multi = $root.rookery.Multi.decode(reader, reader.size(), $undefined, _depth + 1, message.multi);
                        message.change = "multi";
                        continue;
                    }
                case 12: {
                        if (wireType !== 2)
                            break;
                        message.format = $root.rookery.Format.decode(reader, reader.size(), $undefined, _depth + 1, message.format);
                        continue;
                    }
                case 13: {
                        if (wireType !== 2)
                            break;
                        if (!(message.tallies && message.tallies.length))
                            message.tallies = [];
                        message.tallies.push($root.rookery.Tally.decode(reader, reader.size(), $undefined, _depth + 1));
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Transaction.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Transaction)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Transaction: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Transaction();
            if (object.session != null)
                if (typeof object.session === "object" ? object.session.low || object.session.high : $Number(object.session) !== 0)
                    if ($util.Long)
                        message.session = $util.Long.fromValue(object.session, true);
                    else if (typeof object.session === "string")
                        message.session = $parseInt(object.session, 10);
                    else if (typeof object.session === "number")
                        message.session = object.session;
                    else if (typeof object.session === "object")
                        message.session = new $util.LongBits(object.session.low >>> 0, object.session.high >>> 0).toNumber(true);
            if (object.xid != null)
                if ($Number(object.xid) !== 0)
                    message.xid = object.xid | 0;
            if (object.timeMs != null)
                if (typeof object.timeMs === "object" ? object.timeMs.low || object.timeMs.high : $Number(object.timeMs) !== 0)
                    if ($util.Long)
                        message.timeMs = $util.Long.fromValue(object.timeMs, true);
                    else if (typeof object.timeMs === "string")
                        message.timeMs = $parseInt(object.timeMs, 10);
                    else if (typeof object.timeMs === "number")
                        message.timeMs = object.timeMs;
                    else if (typeof object.timeMs === "object")
                        message.timeMs = new $util.LongBits(object.timeMs.low >>> 0, object.timeMs.high >>> 0).toNumber(true);
            if (object.failure != null)
                message.failure = object.failure | 0;
            if (object.create != null) {
                if (!$util.isObject(object.create))
                    throw $TypeError(".rookery.Transaction.create: object expected");
                message.create = $root.rookery.Create.fromObject(object.create, _depth + 1);
            }
            if (object["delete"] != null) {
                if (!$util.isObject(object["delete"]))
                    throw $TypeError(".rookery.Transaction.delete: object expected");
                message["delete"] = $root.rookery.Delete.fromObject(object["delete"], _depth + 1);
            }
            if (object.setData != null) {
                if (!$util.isObject(object.setData))
                    throw $TypeError(".rookery.Transaction.setData: object expected");
                message.setData = $root.rookery.SetData.fromObject(object.setData, _depth + 1);
            }
            if (object.setAcl != null) {
                if (!$util.isObject(object.setAcl))
                    throw $TypeError(".rookery.Transaction.setAcl: object expected");
                message.setAcl = $root.rookery.SetAcl.fromObject(object.setAcl, _depth + 1);
            }
            if (object.createSession != null) {
                if (!$util.isObject(object.createSession))
                    throw $TypeError(".rookery.Transaction.createSession: object expected");
                message.createSession = $root.rookery.CreateSession.fromObject(object.createSession, _depth + 1);
            }
            if (object.closeSession != null) {
                if (!$util.isObject(object.closeSession))
                    throw $TypeError(".rookery.Transaction.closeSession: object expected");
                message.closeSession = $root.rookery.CloseSession.fromObject(object.closeSession, _depth + 1);
            }
            if (object.multi != null) {
                if (!$util.isObject(object.multi))
                    throw $TypeError(".rookery.Transaction.multi: object expected");
                message.multi = $root.rookery.Multi.fromObject(object.multi, _depth + 1);
            }
            if (object.format != null) {
                if (!$util.isObject(object.format))
                    throw $TypeError(".rookery.Transaction.format: object expected");
                message.format = $root.rookery.Format.fromObject(object.format, _depth + 1);
            }
            if (object.tallies) {
                if (!$Array.isArray(object.tallies))
                    throw $TypeError(".rookery.Transaction.tallies: array expected");
                message.tallies = $Array(object.tallies.length);
                for (let i = 0; i < object.tallies.length; ++i) {
                    if (!$util.isObject(object.tallies[i]))
                        throw $TypeError(".rookery.Transaction.tallies: object expected");
                    message.tallies[i] = $root.rookery.Tally.fromObject(object.tallies[i], _depth + 1);
                }
            }
            return message;
        };

        Transaction.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.arrays || options.defaults)
                object.tallies = [];
            if (options.defaults) {
                if ($util.Long) {
                    let long = new $util.Long(0, 0, true);
                    object.session = options.longs === $String ? long.toString() : options.longs === $Number ? long.toNumber() : typeof $BigInt !== "undefined" && options.longs === $BigInt ? long.toBigInt() : long;
                } else
                    object.session = options.longs === $String ? "0" : typeof $BigInt !== "undefined" && options.longs === $BigInt ? $BigInt("0") : 0;
                object.xid = 0;
                if ($util.Long) {
                    let long = new $util.Long(0, 0, true);
                    object.timeMs = options.longs === $String ? long.toString() : options.longs === $Number ? long.toNumber() : typeof $BigInt !== "undefined" && options.longs === $BigInt ? long.toBigInt() : long;
                } else
                    object.timeMs = options.longs === $String ? "0" : typeof $BigInt !== "undefined" && options.longs === $BigInt ? $BigInt("0") : 0;
                object.format = null;
            }
            if (message.session != null && $Object.hasOwnProperty.call(message, "session"))
                if (typeof $BigInt !== "undefined" && options.longs === $BigInt)
                    object.session = typeof message.session === "number" ? $BigInt(message.session) : $util.Long.fromBits(message.session.low >>> 0, message.session.high >>> 0, true).toBigInt();
                else if (typeof message.session === "number")
                    object.session = options.longs === $String ? $String(message.session) : message.session;
                else
                    object.session = options.longs === $String ? $util.Long.prototype.toString.call(message.session) : options.longs === $Number ? new $util.LongBits(message.session.low >>> 0, message.session.high >>> 0).toNumber(true) : message.session;
            if (message.xid != null && $Object.hasOwnProperty.call(message, "xid"))
                object.xid = message.xid;
            if (message.timeMs != null && $Object.hasOwnProperty.call(message, "timeMs"))
                if (typeof $BigInt !== "undefined" && options.longs === $BigInt)
                    object.timeMs = typeof message.timeMs === "number" ? $BigInt(message.timeMs) : $util.Long.fromBits(message.timeMs.low >>> 0, message.timeMs.high >>> 0, true).toBigInt();
                else if (typeof message.timeMs === "number")
                    object.timeMs = options.longs === $String ? $String(message.timeMs) : message.timeMs;
                else
                    object.timeMs = options.longs === $String ? $util.Long.prototype.toString.call(message.timeMs) : options.longs === $Number ? new $util.LongBits(message.timeMs.low >>> 0, message.timeMs.high >>> 0).toNumber(true) : message.timeMs;
            if (message.failure != null && $Object.hasOwnProperty.call(message, "failure")) {
                object.failure = message.failure;
                if (options.oneofs)
                    object.change = "failure";
            }
            if (message.create != null && $Object.hasOwnProperty.call(message, "create")) {
                object.create = $root.rookery.Create.toObject(message.create, options, _depth + 1);
                if (options.oneofs)
                    object.change = "create";
            }
            if (message["delete"] != null && $Object.hasOwnProperty.call(message, "delete")) {
                object["delete"] = $root.rookery.Delete.toObject(message["delete"], options, _depth + 1);
                if (options.oneofs)
                    object.change = "delete";
            }
            if (message.setData != null && $Object.hasOwnProperty.call(message, "setData")) {
                object.setData = $root.rookery.SetData.toObject(message.setData, options, _depth + 1);
                if (options.oneofs)
                    object.change = "setData";
            }
            if (message.setAcl != null && $Object.hasOwnProperty.call(message, "setAcl")) {
                object.setAcl = $root.rookery.SetAcl.toObject(message.setAcl, options, _depth + 1);
                if (options.oneofs)
                    object.change = "setAcl";
            }
            if (message.createSession != null && $Object.hasOwnProperty.call(message, "createSession")) {
                object.createSession = $root.rookery.CreateSession.toObject(message.createSession, options, _depth + 1);
                if (options.oneofs)
                    object.change = "createSession";
            }
            if (message.closeSession != null && $Object.hasOwnProperty.call(message, "closeSession")) {
                object.closeSession = $root.rookery.CloseSession.toObject(message.closeSession, options, _depth + 1);
                if (options.oneofs)
                    object.change = "closeSession";
            }
            if (message.multi != null && $Object.hasOwnProperty.call(message, "multi")) {
                object.multi = $root.rookery.Multi.toObject(message.multi, options, _depth + 1);
                if (options.oneofs)
                    object.change = "multi";
            }
            if (message.format != null && $Object.hasOwnProperty.call(message, "format"))
                object.format = $root.rookery.Format.toObject(message.format, options, _depth + 1);
            if (message.tallies && message.tallies.length) {
                object.tallies = $Array(message.tallies.length);
                for (let j = 0; j < message.tallies.length; ++j)
                    object.tallies[j] = $root.rookery.Tally.toObject(message.tallies[j], options, _depth + 1);
            }
            return object;
        };

        Transaction.prototype.toJSON = function() {
            return Transaction.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Transaction;
    })();

    rookery.Tally = (function() {

        const Tally = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Tally.prototype.path = "";
        Tally.prototype.count = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
        Tally.prototype.bytes = $util.Long ? $util.Long.fromBits(0,0,true) : 0;

        Tally.create = function(properties) {
            return new Tally(properties);
        };

        Tally.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.path != null && $Object.hasOwnProperty.call(message, "path") && message.path !== "")
                writer.uint32(10).string(message.path);
            if (message.count != null && $Object.hasOwnProperty.call(message, "count") && (typeof message.count === "object" ? message.count.low || message.count.high : message.count !== 0))
                writer.uint32(16).uint64(message.count);
            if (message.bytes != null && $Object.hasOwnProperty.call(message, "bytes") && (typeof message.bytes === "object" ? message.bytes.low || message.bytes.high : message.bytes !== 0))
                writer.uint32(24).uint64(message.bytes);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Tally.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Tally();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.stringVerify()).length)
                            message.path = value;
                        else
                            delete message.path;
                        continue;
                    }
                case 2: {
                        if (wireType !== 0)
                            break;
                        if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                            message.count = value;
                        else
                            delete message.count;
                        continue;
                    }
                case 3: {
                        if (wireType !== 0)
                            break;
                        if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                            message.bytes = value;
                        else
                            delete message.bytes;
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Tally.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Tally)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Tally: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Tally();
            if (object.path != null)
                if (typeof object.path !== "string" || object.path.length)
                    message.path = $String(object.path);
            if (object.count != null)
                if (typeof object.count === "object" ? object.count.low || object.count.high : $Number(object.count) !== 0)
                    if ($util.Long)
                        message.count = $util.Long.fromValue(object.count, true);
                    else if (typeof object.count === "string")
                        message.count = $parseInt(object.count, 10);
                    else if (typeof object.count === "number")
                        message.count = object.count;
                    else if (typeof object.count === "object")
                        message.count = new $util.LongBits(object.count.low >>> 0, object.count.high >>> 0).toNumber(true);
            if (object.bytes != null)
                if (typeof object.bytes === "object" ? object.bytes.low || object.bytes.high : $Number(object.bytes) !== 0)
                    if ($util.Long)
                        message.bytes = $util.Long.fromValue(object.bytes, true);
                    else if (typeof object.bytes === "string")
                        message.bytes = $parseInt(object.bytes, 10);
                    else if (typeof object.bytes === "number")
                        message.bytes = object.bytes;
                    else if (typeof object.bytes === "object")
                        message.bytes = new $util.LongBits(object.bytes.low >>> 0, object.bytes.high >>> 0).toNumber(true);
            return message;
        };

        Tally.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults) {
                object.path = "";
                if ($util.Long) {
                    let long = new $util.Long(0, 0, true);
                    object.count = options.longs === $String ? long.toString() : options.longs === $Number ? long.toNumber() : typeof $BigInt !== "undefined" && options.longs === $BigInt ? long.toBigInt() : long;
                } else
                    object.count = options.longs === $String ? "0" : typeof $BigInt !== "undefined" && options.longs === $BigInt ? $BigInt("0") : 0;
                if ($util.Long) {
                    let long = new $util.Long(0, 0, true);
                    object.bytes = options.longs === $String ? long.toString() : options.longs === $Number ? long.toNumber() : typeof $BigInt !== "undefined" && options.longs === $BigInt ? long.toBigInt() : long;
                } else
                    object.bytes = options.longs === $String ? "0" : typeof $BigInt !== "undefined" && options.longs === $BigInt ? $BigInt("0") : 0;
            }
            if (message.path != null && $Object.hasOwnProperty.call(message, "path"))
                object.path = message.path;
            if (message.count != null && $Object.hasOwnProperty.call(message, "count"))
                if (typeof $BigInt !== "undefined" && options.longs === $BigInt)
                    object.count = typeof message.count === "number" ? $BigInt(message.count) : $util.Long.fromBits(message.count.low >>> 0, message.count.high >>> 0, true).toBigInt();
                else if (typeof message.count === "number")
                    object.count = options.longs === $String ? $String(message.count) : message.count;
                else
                    object.count = options.longs === $String ? $util.Long.prototype.toString.call(message.count) : options.longs === $Number ? new $util.LongBits(message.count.low >>> 0, message.count.high >>> 0).toNumber(true) : message.count;
            if (message.bytes != null && $Object.hasOwnProperty.call(message, "bytes"))
                if (typeof $BigInt !== "undefined" && options.longs === $BigInt)
                    object.bytes = typeof message.bytes === "number" ? $BigInt(message.bytes) : $util.Long.fromBits(message.bytes.low >>> 0, message.bytes.high >>> 0, true).toBigInt();
                else if (typeof message.bytes === "number")
                    object.bytes = options.longs === $String ? $String(message.bytes) : message.bytes;
                else
                    object.bytes = options.longs === $String ? $util.Long.prototype.toString.call(message.bytes) : options.longs === $Number ? new $util.LongBits(message.bytes.low >>> 0, message.bytes.high >>> 0).toNumber(true) : message.bytes;
            return object;
        };

        Tally.prototype.toJSON = function() {
            return Tally.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Tally;
    })();

    rookery.Format = (function() {

        const Format = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Format.prototype.number = 0;
        Format.prototype.fromMs = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
        Format.prototype.leaseMs = 0;

        Format.create = function(properties) {
            return new Format(properties);
        };

        Format.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.number != null && $Object.hasOwnProperty.call(message, "number") && message.number !== 0)
                writer.uint32(8).uint32(message.number);
            if (message.fromMs != null && $Object.hasOwnProperty.call(message, "fromMs") && (typeof message.fromMs === "object" ? message.fromMs.low || message.fromMs.high : message.fromMs !== 0))
                writer.uint32(16).uint64(message.fromMs);
            if (message.leaseMs != null && $Object.hasOwnProperty.call(message, "leaseMs") && message.leaseMs !== 0)
                writer.uint32(24).uint32(message.leaseMs);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Format.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Format();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.uint32())
                            message.number = value;
                        else
                            delete message.number;
                        continue;
                    }
                case 2: {
                        if (wireType !== 0)
                            break;
                        if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                            message.fromMs = value;
                        else
                            delete message.fromMs;
                        continue;
                    }
                case 3: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.uint32())
                            message.leaseMs = value;
                        else
                            delete message.leaseMs;
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Format.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Format)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Format: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Format();
            if (object.number != null)
                if ($Number(object.number) !== 0)
                    message.number = object.number >>> 0;
            if (object.fromMs != null)
                if (typeof object.fromMs === "object" ? object.fromMs.low || object.fromMs.high : $Number(object.fromMs) !== 0)
                    if ($util.Long)
                        message.fromMs = $util.Long.fromValue(object.fromMs, true);
                    else if (typeof object.fromMs === "string")
                        message.fromMs = $parseInt(object.fromMs, 10);
                    else if (typeof object.fromMs === "number")
                        message.fromMs = object.fromMs;
                    else if (typeof object.fromMs === "object")
                        message.fromMs = new $util.LongBits(object.fromMs.low >>> 0, object.fromMs.high >>> 0).toNumber(true);
            if (object.leaseMs != null)
                if ($Number(object.leaseMs) !== 0)
                    message.leaseMs = object.leaseMs >>> 0;
            return message;
        };

        Format.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults) {
                object.number = 0;
                if ($util.Long) {
                    let long = new $util.Long(0, 0, true);
                    object.fromMs = options.longs === $String ? long.toString() : options.longs === $Number ? long.toNumber() : typeof $BigInt !== "undefined" && options.longs === $BigInt ? long.toBigInt() : long;
                } else
                    object.fromMs = options.longs === $String ? "0" : typeof $BigInt !== "undefined" && options.longs === $BigInt ? $BigInt("0") : 0;
                object.leaseMs = 0;
            }
            if (message.number != null && $Object.hasOwnProperty.call(message, "number"))
                object.number = message.number;
            if (message.fromMs != null && $Object.hasOwnProperty.call(message, "fromMs"))
                if (typeof $BigInt !== "undefined" && options.longs === $BigInt)
                    object.fromMs = typeof message.fromMs === "number" ? $BigInt(message.fromMs) : $util.Long.fromBits(message.fromMs.low >>> 0, message.fromMs.high >>> 0, true).toBigInt();
                else if (typeof message.fromMs === "number")
                    object.fromMs = options.longs === $String ? $String(message.fromMs) : message.fromMs;
                else
                    object.fromMs = options.longs === $String ? $util.Long.prototype.toString.call(message.fromMs) : options.longs === $Number ? new $util.LongBits(message.fromMs.low >>> 0, message.fromMs.high >>> 0).toNumber(true) : message.fromMs;
            if (message.leaseMs != null && $Object.hasOwnProperty.call(message, "leaseMs"))
                object.leaseMs = message.leaseMs;
            return object;
        };

        Format.prototype.toJSON = function() {
            return Format.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Format;
    })();

    rookery.NodeKind = (function() {
        const valuesById = $Object.create(null), values = $Object.create(valuesById);
        values[valuesById[0] = "PERSISTENT"] = 0;
        values[valuesById[1] = "EPHEMERAL"] = 1;
        values[valuesById[2] = "CONTAINER"] = 2;
        values[valuesById[3] = "TTL"] = 3;
        return values;
    })();

    rookery.Create = (function() {

        const Create = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Create.prototype.path = "";
        Create.prototype.data = null;
        Create.prototype.acl = $util.newBuffer([]);
        Create.prototype.kind = 0;
        Create.prototype.ttlMs = $util.Long ? $util.Long.fromBits(0,0,true) : 0;
        Create.prototype.parentCversion = 0;
        Create.prototype.withStat = false;

        let $oneOfFields;

        // Virtual OneOf for proto3 optional field
        $Object.defineProperty(Create.prototype, "_data", {
            get: $util.oneOfGetter($oneOfFields = ["data"]),
            set: $util.oneOfSetter($oneOfFields)
        });

        Create.create = function(properties) {
            return new Create(properties);
        };

        Create.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.path != null && $Object.hasOwnProperty.call(message, "path") && message.path !== "")
                writer.uint32(10).string(message.path);
            if (message.data != null && $Object.hasOwnProperty.call(message, "data"))
                writer.uint32(18).bytes(message.data);
            if (message.acl != null && $Object.hasOwnProperty.call(message, "acl") && message.acl.length)
                writer.uint32(26).bytes(message.acl);
            if (message.kind != null && $Object.hasOwnProperty.call(message, "kind") && message.kind !== 0)
                writer.uint32(32).int32(message.kind);
            if (message.ttlMs != null && $Object.hasOwnProperty.call(message, "ttlMs") && (typeof message.ttlMs === "object" ? message.ttlMs.low || message.ttlMs.high : message.ttlMs !== 0))
                writer.uint32(40).uint64(message.ttlMs);
            if (message.parentCversion != null && $Object.hasOwnProperty.call(message, "parentCversion") && message.parentCversion !== 0)
                writer.uint32(48).sint32(message.parentCversion);
            if (message.withStat != null && $Object.hasOwnProperty.call(message, "withStat") && message.withStat !== false)
                writer.uint32(56).bool(message.withStat);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Create.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Create();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.stringVerify()).length)
                            message.path = value;
                        else
                            delete message.path;
                        continue;
                    }
                case 2: {
                        if (wireType !== 2)
                            break;
                        message.data = reader.bytes();
                        message._data = "data";
                        continue;
                    }
                case 3: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.bytes()).length)
                            message.acl = value;
                        else
                            delete message.acl;
                        continue;
                    }
                case 4: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.int32())
                            message.kind = value;
                        else
                            delete message.kind;
                        continue;
                    }
                case 5: {
                        if (wireType !== 0)
                            break;
                        if (typeof (value = reader.uint64()) === "object" ? value.low || value.high : value !== 0)
                            message.ttlMs = value;
                        else
                            delete message.ttlMs;
                        continue;
                    }
                case 6: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.sint32())
                            message.parentCversion = value;
                        else
                            delete message.parentCversion;
                        continue;
                    }
                case 7: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.bool())
                            message.withStat = value;
                        else
                            delete message.withStat;
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Create.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Create)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Create: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Create();
            if (object.path != null)
                if (typeof object.path !== "string" || object.path.length)
                    message.path = $String(object.path);
            if (object.data != null)
                if (typeof object.data === "string")
                    $util.base64.decode(object.data, message.data = $util.newBuffer($util.base64.length(object.data)), 0);
                else if (object.data.length >= 0)
                    message.data = object.data;
            if (object.acl != null)
                if (object.acl.length)
                    if (typeof object.acl === "string")
                        $util.base64.decode(object.acl, message.acl = $util.newBuffer($util.base64.length(object.acl)), 0);
                    else if (object.acl.length >= 0)
                        message.acl = object.acl;
            if (object.kind !== 0 && (typeof object.kind !== "string" || $root.rookery.NodeKind[object.kind] !== 0))
                switch (object.kind) {
                case "PERSISTENT":
                case 0:
                    message.kind = 0;
                    break;
                case "EPHEMERAL":
                case 1:
                    message.kind = 1;
                    break;
                case "CONTAINER":
                case 2:
                    message.kind = 2;
                    break;
                case "TTL":
                case 3:
                    message.kind = 3;
                    break;
                default:
                    if (typeof object.kind === "number" && (object.kind | 0) === object.kind)
                        message.kind = object.kind;
                }
            if (object.ttlMs != null)
                if (typeof object.ttlMs === "object" ? object.ttlMs.low || object.ttlMs.high : $Number(object.ttlMs) !== 0)
                    if ($util.Long)
                        message.ttlMs = $util.Long.fromValue(object.ttlMs, true);
                    else if (typeof object.ttlMs === "string")
                        message.ttlMs = $parseInt(object.ttlMs, 10);
                    else if (typeof object.ttlMs === "number")
                        message.ttlMs = object.ttlMs;
                    else if (typeof object.ttlMs === "object")
                        message.ttlMs = new $util.LongBits(object.ttlMs.low >>> 0, object.ttlMs.high >>> 0).toNumber(true);
            if (object.parentCversion != null)
                if ($Number(object.parentCversion) !== 0)
                    message.parentCversion = object.parentCversion | 0;
            if (object.withStat != null)
                if (object.withStat)
                    message.withStat = $Boolean(object.withStat);
            return message;
        };

        Create.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults) {
                object.path = "";
                if (options.bytes === $String)
                    object.acl = "";
                else {
                    object.acl = [];
                    if (options.bytes !== $Array)
                        object.acl = $util.newBuffer(object.acl);
                }
                object.kind = options.enums === $String ? "PERSISTENT" : 0;
                if ($util.Long) {
                    let long = new $util.Long(0, 0, true);
                    object.ttlMs = options.longs === $String ? long.toString() : options.longs === $Number ? long.toNumber() : typeof $BigInt !== "undefined" && options.longs === $BigInt ? long.toBigInt() : long;
                } else
                    object.ttlMs = options.longs === $String ? "0" : typeof $BigInt !== "undefined" && options.longs === $BigInt ? $BigInt("0") : 0;
                object.parentCversion = 0;
                object.withStat = false;
            }
            if (message.path != null && $Object.hasOwnProperty.call(message, "path"))
                object.path = message.path;
            if (message.data != null && $Object.hasOwnProperty.call(message, "data"))
                object.data = options.bytes === $String ? $util.base64.encode(message.data, 0, message.data.length) : options.bytes === $Array ? $Array.prototype.slice.call(message.data) : message.data;
            if (message.acl != null && $Object.hasOwnProperty.call(message, "acl"))
                object.acl = options.bytes === $String ? $util.base64.encode(message.acl, 0, message.acl.length) : options.bytes === $Array ? $Array.prototype.slice.call(message.acl) : message.acl;
            if (message.kind != null && $Object.hasOwnProperty.call(message, "kind"))
                object.kind = options.enums === $String ? $root.rookery.NodeKind[message.kind] === $undefined ? message.kind : $root.rookery.NodeKind[message.kind] : message.kind;
            if (message.ttlMs != null && $Object.hasOwnProperty.call(message, "ttlMs"))
                if (typeof $BigInt !== "undefined" && options.longs === $BigInt)
                    object.ttlMs = typeof message.ttlMs === "number" ? $BigInt(message.ttlMs) : $util.Long.fromBits(message.ttlMs.low >>> 0, message.ttlMs.high >>> 0, true).toBigInt();
                else if (typeof message.ttlMs === "number")
                    object.ttlMs = options.longs === $String ? $String(message.ttlMs) : message.ttlMs;
                else
                    object.ttlMs = options.longs === $String ? $util.Long.prototype.toString.call(message.ttlMs) : options.longs === $Number ? new $util.LongBits(message.ttlMs.low >>> 0, message.ttlMs.high >>> 0).toNumber(true) : message.ttlMs;
            if (message.parentCversion != null && $Object.hasOwnProperty.call(message, "parentCversion"))
                object.parentCversion = message.parentCversion;
            if (message.withStat != null && $Object.hasOwnProperty.call(message, "withStat"))
                object.withStat = message.withStat;
            return object;
        };

        Create.prototype.toJSON = function() {
            return Create.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Create;
    })();

    rookery.Delete = (function() {

        const Delete = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Delete.prototype.path = "";

        Delete.create = function(properties) {
            return new Delete(properties);
        };

        Delete.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.path != null && $Object.hasOwnProperty.call(message, "path") && message.path !== "")
                writer.uint32(10).string(message.path);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Delete.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Delete();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.stringVerify()).length)
                            message.path = value;
                        else
                            delete message.path;
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Delete.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Delete)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Delete: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Delete();
            if (object.path != null)
                if (typeof object.path !== "string" || object.path.length)
                    message.path = $String(object.path);
            return message;
        };

        Delete.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults)
                object.path = "";
            if (message.path != null && $Object.hasOwnProperty.call(message, "path"))
                object.path = message.path;
            return object;
        };

        Delete.prototype.toJSON = function() {
            return Delete.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Delete;
    })();

    rookery.SetData = (function() {

        const SetData = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        SetData.prototype.path = "";
        SetData.prototype.data = null;
        SetData.prototype.version = 0;

        let $oneOfFields;

        // Virtual OneOf for proto3 optional field
        $Object.defineProperty(SetData.prototype, "_data", {
            get: $util.oneOfGetter($oneOfFields = ["data"]),
            set: $util.oneOfSetter($oneOfFields)
        });

        SetData.create = function(properties) {
            return new SetData(properties);
        };

        SetData.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.path != null && $Object.hasOwnProperty.call(message, "path") && message.path !== "")
                writer.uint32(10).string(message.path);
            if (message.data != null && $Object.hasOwnProperty.call(message, "data"))
                writer.uint32(18).bytes(message.data);
            if (message.version != null && $Object.hasOwnProperty.call(message, "version") && message.version !== 0)
                writer.uint32(24).sint32(message.version);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        SetData.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.SetData();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.stringVerify()).length)
                            message.path = value;
                        else
                            delete message.path;
                        continue;
                    }
                case 2: {
                        if (wireType !== 2)
                            break;
                        message.data = reader.bytes();
                        message._data = "data";
                        continue;
                    }
                case 3: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.sint32())
                            message.version = value;
                        else
                            delete message.version;
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        SetData.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.SetData)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.SetData: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.SetData();
            if (object.path != null)
                if (typeof object.path !== "string" || object.path.length)
                    message.path = $String(object.path);
            if (object.data != null)
                if (typeof object.data === "string")
                    $util.base64.decode(object.data, message.data = $util.newBuffer($util.base64.length(object.data)), 0);
                else if (object.data.length >= 0)
                    message.data = object.data;
            if (object.version != null)
                if ($Number(object.version) !== 0)
                    message.version = object.version | 0;
            return message;
        };

        SetData.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults) {
                object.path = "";
                object.version = 0;
            }
            if (message.path != null && $Object.hasOwnProperty.call(message, "path"))
                object.path = message.path;
            if (message.data != null && $Object.hasOwnProperty.call(message, "data"))
                object.data = options.bytes === $String ? $util.base64.encode(message.data, 0, message.data.length) : options.bytes === $Array ? $Array.prototype.slice.call(message.data) : message.data;
            if (message.version != null && $Object.hasOwnProperty.call(message, "version"))
                object.version = message.version;
            return object;
        };

        SetData.prototype.toJSON = function() {
            return SetData.toObject(this, $protobuf.util.toJSONOptions);
        };

        return SetData;
    })();

    rookery.SetAcl = (function() {

        const SetAcl = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        SetAcl.prototype.path = "";
        SetAcl.prototype.acl = $util.newBuffer([]);
        SetAcl.prototype.aversion = 0;
        SetAcl.prototype.unconfirmed = false;

        SetAcl.create = function(properties) {
            return new SetAcl(properties);
        };

        SetAcl.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.path != null && $Object.hasOwnProperty.call(message, "path") && message.path !== "")
                writer.uint32(10).string(message.path);
            if (message.acl != null && $Object.hasOwnProperty.call(message, "acl") && message.acl.length)
                writer.uint32(18).bytes(message.acl);
            if (message.aversion != null && $Object.hasOwnProperty.call(message, "aversion") && message.aversion !== 0)
                writer.uint32(24).sint32(message.aversion);
            if (message.unconfirmed != null && $Object.hasOwnProperty.call(message, "unconfirmed") && message.unconfirmed !== false)
                writer.uint32(32).bool(message.unconfirmed);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        SetAcl.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.SetAcl();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.stringVerify()).length)
                            message.path = value;
                        else
                            delete message.path;
                        continue;
                    }
                case 2: {
                        if (wireType !== 2)
                            break;
                        if ((value = reader.bytes()).length)
                            message.acl = value;
                        else
                            delete message.acl;
                        continue;
                    }
                case 3: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.sint32())
                            message.aversion = value;
                        else
                            delete message.aversion;
                        continue;
                    }
                case 4: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.bool())
                            message.unconfirmed = value;
                        else
                            delete message.unconfirmed;
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        SetAcl.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.SetAcl)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.SetAcl: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.SetAcl();
            if (object.path != null)
                if (typeof object.path !== "string" || object.path.length)
                    message.path = $String(object.path);
            if (object.acl != null)
                if (object.acl.length)
                    if (typeof object.acl === "string")
                        $util.base64.decode(object.acl, message.acl = $util.newBuffer($util.base64.length(object.acl)), 0);
                    else if (object.acl.length >= 0)
                        message.acl = object.acl;
            if (object.aversion != null)
                if ($Number(object.aversion) !== 0)
                    message.aversion = object.aversion | 0;
            if (object.unconfirmed != null)
                if (object.unconfirmed)
                    message.unconfirmed = $Boolean(object.unconfirmed);
            return message;
        };

        SetAcl.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults) {
                object.path = "";
                if (options.bytes === $String)
                    object.acl = "";
                else {
                    object.acl = [];
                    if (options.bytes !== $Array)
                        object.acl = $util.newBuffer(object.acl);
                }
                object.aversion = 0;
                object.unconfirmed = false;
            }
            if (message.path != null && $Object.hasOwnProperty.call(message, "path"))
                object.path = message.path;
            if (message.acl != null && $Object.hasOwnProperty.call(message, "acl"))
                object.acl = options.bytes === $String ? $util.base64.encode(message.acl, 0, message.acl.length) : options.bytes === $Array ? $Array.prototype.slice.call(message.acl) : message.acl;
            if (message.aversion != null && $Object.hasOwnProperty.call(message, "aversion"))
                object.aversion = message.aversion;
            if (message.unconfirmed != null && $Object.hasOwnProperty.call(message, "unconfirmed"))
                object.unconfirmed = message.unconfirmed;
            return object;
        };

        SetAcl.prototype.toJSON = function() {
            return SetAcl.toObject(this, $protobuf.util.toJSONOptions);
        };

        return SetAcl;
    })();

    rookery.CreateSession = (function() {

        const CreateSession = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        CreateSession.prototype.timeoutMs = 0;
        CreateSession.prototype.passwordHash = null;

        let $oneOfFields;

        // Virtual OneOf for proto3 optional field
        $Object.defineProperty(CreateSession.prototype, "_passwordHash", {
            get: $util.oneOfGetter($oneOfFields = ["passwordHash"]),
            set: $util.oneOfSetter($oneOfFields)
        });

        CreateSession.create = function(properties) {
            return new CreateSession(properties);
        };

        CreateSession.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.timeoutMs != null && $Object.hasOwnProperty.call(message, "timeoutMs") && message.timeoutMs !== 0)
                writer.uint32(8).uint32(message.timeoutMs);
            if (message.passwordHash != null && $Object.hasOwnProperty.call(message, "passwordHash"))
                writer.uint32(18).bytes(message.passwordHash);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        CreateSession.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message, value;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.CreateSession();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 0)
                            break;
                        if (value = reader.uint32())
                            message.timeoutMs = value;
                        else
                            delete message.timeoutMs;
                        continue;
                    }
                case 2: {
                        if (wireType !== 2)
                            break;
                        message.passwordHash = reader.bytes();
                        message._passwordHash = "passwordHash";
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        CreateSession.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.CreateSession)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.CreateSession: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.CreateSession();
            if (object.timeoutMs != null)
                if ($Number(object.timeoutMs) !== 0)
                    message.timeoutMs = object.timeoutMs >>> 0;
            if (object.passwordHash != null)
                if (typeof object.passwordHash === "string")
                    $util.base64.decode(object.passwordHash, message.passwordHash = $util.newBuffer($util.base64.length(object.passwordHash)), 0);
                else if (object.passwordHash.length >= 0)
                    message.passwordHash = object.passwordHash;
            return message;
        };

        CreateSession.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.defaults)
                object.timeoutMs = 0;
            if (message.timeoutMs != null && $Object.hasOwnProperty.call(message, "timeoutMs"))
                object.timeoutMs = message.timeoutMs;
            if (message.passwordHash != null && $Object.hasOwnProperty.call(message, "passwordHash"))
                object.passwordHash = options.bytes === $String ? $util.base64.encode(message.passwordHash, 0, message.passwordHash.length) : options.bytes === $Array ? $Array.prototype.slice.call(message.passwordHash) : message.passwordHash;
            return object;
        };

        CreateSession.prototype.toJSON = function() {
            return CreateSession.toObject(this, $protobuf.util.toJSONOptions);
        };

        return CreateSession;
    })();

    rookery.CloseSession = (function() {

        const CloseSession = function (properties) {
            this.paths = [];
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        CloseSession.prototype.paths = $util.emptyArray;

        CloseSession.create = function(properties) {
            return new CloseSession(properties);
        };

        CloseSession.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.paths != null && message.paths.length)
                for (let i = 0; i < message.paths.length; ++i)
                    writer.uint32(10).string(message.paths[i]);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        CloseSession.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.CloseSession();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if (!(message.paths && message.paths.length))
                            message.paths = [];
                        message.paths.push(reader.stringVerify());
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        CloseSession.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.CloseSession)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.CloseSession: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.CloseSession();
            if (object.paths) {
                if (!$Array.isArray(object.paths))
                    throw $TypeError(".rookery.CloseSession.paths: array expected");
                message.paths = $Array(object.paths.length);
                for (let i = 0; i < object.paths.length; ++i)
                    message.paths[i] = $String(object.paths[i]);
            }
            return message;
        };

        CloseSession.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.arrays || options.defaults)
                object.paths = [];
            if (message.paths && message.paths.length) {
                object.paths = $Array(message.paths.length);
                for (let j = 0; j < message.paths.length; ++j)
                    object.paths[j] = message.paths[j];
            }
            return object;
        };

        CloseSession.prototype.toJSON = function() {
            return CloseSession.toObject(this, $protobuf.util.toJSONOptions);
        };

        return CloseSession;
    })();

    rookery.Multi = (function() {

        const Multi = function (properties) {
            this.operations = [];
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Multi.prototype.operations = $util.emptyArray;

        Multi.create = function(properties) {
            return new Multi(properties);
        };

        Multi.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.operations != null && message.operations.length)
                for (let i = 0; i < message.operations.length; ++i)
                    $root.rookery.Operation.encode(message.operations[i], writer.uint32(10).fork(), _depth + 1).ldelim();
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Multi.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Multi();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        if (!(message.operations && message.operations.length))
                            message.operations = [];
                        message.operations.push($root.rookery.Operation.decode(reader, reader.size(), $undefined, _depth + 1));
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Multi.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Multi)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Multi: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Multi();
            if (object.operations) {
                if (!$Array.isArray(object.operations))
                    throw $TypeError(".rookery.Multi.operations: array expected");
                message.operations = $Array(object.operations.length);
                for (let i = 0; i < object.operations.length; ++i) {
                    if (!$util.isObject(object.operations[i]))
                        throw $TypeError(".rookery.Multi.operations: object expected");
                    message.operations[i] = $root.rookery.Operation.fromObject(object.operations[i], _depth + 1);
                }
            }
            return message;
        };

        Multi.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (options.arrays || options.defaults)
                object.operations = [];
            if (message.operations && message.operations.length) {
                object.operations = $Array(message.operations.length);
                for (let j = 0; j < message.operations.length; ++j)
                    object.operations[j] = $root.rookery.Operation.toObject(message.operations[j], options, _depth + 1);
            }
            return object;
        };

        Multi.prototype.toJSON = function() {
            return Multi.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Multi;
    })();

    rookery.Operation = (function() {

        const Operation = function (properties) {
            if (properties)
                for (let keys = $Object.keys(properties), i = 0; i < keys.length; ++i)
                    if (properties[keys[i]] != null && keys[i] !== "__proto__")
                        this[keys[i]] = properties[keys[i]];
        };

        Operation.prototype.create = null;
        Operation.prototype["delete"] = null;
        Operation.prototype.setData = null;
        Operation.prototype.setAcl = null;
        Operation.prototype.failure = null;
        Operation.prototype.check = null;

        let $oneOfFields;

        $Object.defineProperty(Operation.prototype, "change", {
            get: $util.oneOfGetter($oneOfFields = ["create", "delete", "setData", "setAcl", "failure", "check"]),
            set: $util.oneOfSetter($oneOfFields)
        });

        Operation.create = function(properties) {
            return new Operation(properties);
        };

        Operation.encode = function (message, writer, _depth) {
            if (!writer)
                writer = $Writer.create();
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            if (message.create != null && $Object.hasOwnProperty.call(message, "create"))
                $root.rookery.Create.encode(message.create, writer.uint32(10).fork(), _depth + 1).ldelim();
            if (message["delete"] != null && $Object.hasOwnProperty.call(message, "delete"))
                $root.rookery.Delete.encode(message["delete"], writer.uint32(18).fork(), _depth + 1).ldelim();
            if (message.setData != null && $Object.hasOwnProperty.call(message, "setData"))
                $root.rookery.SetData.encode(message.setData, writer.uint32(26).fork(), _depth + 1).ldelim();
            if (message.setAcl != null && $Object.hasOwnProperty.call(message, "setAcl"))
                $root.rookery.SetAcl.encode(message.setAcl, writer.uint32(34).fork(), _depth + 1).ldelim();
            if (message.failure != null && $Object.hasOwnProperty.call(message, "failure"))
                writer.uint32(40).sint32(message.failure);
            if (message.check != null && $Object.hasOwnProperty.call(message, "check"))
                writer.uint32(48).bool(message.check);
            if (message.$unknowns != null && $Object.hasOwnProperty.call(message, "$unknowns"))
                for (let i = 0; i < message.$unknowns.length; ++i)
                    writer.raw(message.$unknowns[i]);
            return writer;
        };

        Operation.decode = function (reader, length, _end, _depth, _target) {
            if (!(reader instanceof $Reader))
                reader = $Reader.create(reader);
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $Reader.recursionLimit)
                throw $Error("max depth exceeded");
            let end, message;
            if (length === $undefined)
                end = reader.len;
            else {
                end = reader.pos + length;
                if (end > reader.len)
                    throw $RangeError("index out of range");
                length = reader.len;
                reader.len = end;
            }
            message = _target || new $root.rookery.Operation();
            while (reader.pos < end) {
                let start = reader.pos;
                let tag = reader.tag();
                if (tag === _end) {
                    _end = $undefined;
                    break;
                }
                let wireType = tag & 7;
                switch (tag >>>= 3) {
                case 1: {
                        if (wireType !== 2)
                            break;
                        message.create = $root.rookery.Create.decode(reader, reader.size(), $undefined, _depth + 1, message.create);
                        message.change = "create";
                        continue;
                    }
                case 2: {
                        if (wireType !== 2)
                            break;
                        message["delete"] = $root.rookery.Delete.decode(reader, reader.size(), $undefined, _depth + 1, message["delete"]);
                        message.change = "delete";
                        continue;
                    }
                case 3: {
                        if (wireType !== 2)
                            break;
                        message.setData = $root.rookery.SetData.decode(reader, reader.size(), $undefined, _depth + 1, message.setData);
                        message.change = "setData";
                        continue;
                    }
                case 4: {
                        if (wireType !== 2)
                            break;
                        message.setAcl = $root.rookery.SetAcl.decode(reader, reader.size(), $undefined, _depth + 1, message.setAcl);
                        message.change = "setAcl";
                        continue;
                    }
                case 5: {
                        if (wireType !== 0)
                            break;
                        message.failure = reader.sint32();
                        message.change = "failure";
                        continue;
                    }
                case 6: {
                        if (wireType !== 0)
                            break;
                        message.check = reader.bool();
                        message.change = "check";
                        continue;
                    }
                }
                reader.skipType(wireType, _depth, tag);
                if (!reader.discardUnknown) {
                    $util.makeProp(message, "$unknowns", false);
                    (message.$unknowns || (message.$unknowns = [])).push(reader.raw(start, reader.pos));
                }
            }
            if (length !== $undefined) {
                if (reader.pos !== end)
                    throw $RangeError("index out of range");
                reader.len = length;
            }
            if (_end !== $undefined)
                throw $Error("missing end group");
            return message;
        };

        Operation.fromObject = function (object, _depth) {
            if (object instanceof $root.rookery.Operation)
                return object;
            if (!$util.isObject(object))
                throw $TypeError(".rookery.Operation: object expected");
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let message = new $root.rookery.Operation();
            if (object.create != null) {
                if (!$util.isObject(object.create))
                    throw $TypeError(".rookery.Operation.create: object expected");
                message.create = $root.rookery.Create.fromObject(object.create, _depth + 1);
            }
            if (object["delete"] != null) {
                if (!$util.isObject(object["delete"]))
                    throw $TypeError(".rookery.Operation.delete: object expected");
                message["delete"] = $root.rookery.Delete.fromObject(object["delete"], _depth + 1);
            }
            if (object.setData != null) {
                if (!$util.isObject(object.setData))
                    throw $TypeError(".rookery.Operation.setData: object expected");
                message.setData = $root.rookery.SetData.fromObject(object.setData, _depth + 1);
            }
            if (object.setAcl != null) {
                if (!$util.isObject(object.setAcl))
                    throw $TypeError(".rookery.Operation.setAcl: object expected");
                message.setAcl = $root.rookery.SetAcl.fromObject(object.setAcl, _depth + 1);
            }
            if (object.failure != null)
                message.failure = object.failure | 0;
            if (object.check != null)
                message.check = $Boolean(object.check);
            return message;
        };

        Operation.toObject = function (message, options, _depth) {
            if (!options)
                options = {};
            if (_depth === $undefined)
                _depth = 0;
            if (_depth > $util.recursionLimit)
                throw $Error("max depth exceeded");
            let object = {};
            if (message.create != null && $Object.hasOwnProperty.call(message, "create")) {
                object.create = $root.rookery.Create.toObject(message.create, options, _depth + 1);
                if (options.oneofs)
                    object.change = "create";
            }
            if (message["delete"] != null && $Object.hasOwnProperty.call(message, "delete")) {
                object["delete"] = $root.rookery.Delete.toObject(message["delete"], options, _depth + 1);
                if (options.oneofs)
                    object.change = "delete";
            }
            if (message.setData != null && $Object.hasOwnProperty.call(message, "setData")) {
                object.setData = $root.rookery.SetData.toObject(message.setData, options, _depth + 1);
                if (options.oneofs)
                    object.change = "setData";
            }
            if (message.setAcl != null && $Object.hasOwnProperty.call(message, "setAcl")) {
                object.setAcl = $root.rookery.SetAcl.toObject(message.setAcl, options, _depth + 1);
                if (options.oneofs)
                    object.change = "setAcl";
            }
            if (message.failure != null && $Object.hasOwnProperty.call(message, "failure")) {
                object.failure = message.failure;
                if (options.oneofs)
                    object.change = "failure";
            }
            if (message.check != null && $Object.hasOwnProperty.call(message, "check")) {
                object.check = message.check;
                if (options.oneofs)
                    object.change = "check";
            }
            return object;
        };

        Operation.prototype.toJSON = function() {
            return Operation.toObject(this, $protobuf.util.toJSONOptions);
        };

        return Operation;
    })();

    return rookery;
})();

export {
  $root as default
};

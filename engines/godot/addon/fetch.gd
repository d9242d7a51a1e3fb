class_name EgregoreFetch
extends EgregoreAnswer
## The answer to a request for rooms or saves.

const _C = preload("header.gd")
const _Native = preload("native.gd")

## What was asked for, if the fetch has succeeded.
var value: Variant

var _thread := Thread.new()
var _list := _Native.zeros(_C.BYTES.SIZEOF)


# The library blocks during these three, so they run on the thread.
func _list_rooms(connection: EgregoreConnection) -> void:
	_settle(EgregoreLibrary.invoke("list_rooms", connection.server, _list))
	value = _Native.read_list(_list, 0, _C.ROOM.SIZEOF, _read_room.bind(connection))


func _list_saves(connection: EgregoreConnection) -> void:
	_settle(EgregoreLibrary.invoke("list_saves", connection._options(), _list))
	value = _Native.read_list(_list, 0, _C.SAVE.SIZEOF, _read_save)


func _download_save(connection: EgregoreConnection, slot: int) -> void:
	_settle(EgregoreLibrary.invoke("download_save", connection._options(), slot, _list))
	value = _Native.read_items(_list, 0, 1)


func _settle(status: int) -> void:
	ok = status == _C.EGREGORE_OK
	error = "" if ok else _Native.last_error()


func _read_room(bytes: PackedByteArray, at: int, connection: EgregoreConnection) -> Dictionary:
	return {
		name = _Native.read_text(bytes, at + _C.ROOM.NAME),
		listing = connection._read_listing(bytes.decode_u64(at + _C.ROOM.LISTING)),
		players = bytes.decode_s32(at + _C.ROOM.PLAYERS),
		players_max = bytes.decode_s32(at + _C.ROOM.PLAYERS_MAX),
		spectators = bytes.decode_s32(at + _C.ROOM.SPECTATORS),
		spectators_max = bytes.decode_s32(at + _C.ROOM.SPECTATORS_MAX),
		is_locked = bytes[at + _C.ROOM.IS_LOCKED] != 0,
	}


func _read_save(bytes: PackedByteArray, at: int) -> Dictionary:
	return {
		id = bytes.decode_s64(at + _C.SAVE.ID),
		slot = bytes.decode_s32(at + _C.SAVE.SLOT),
		title = _Native.read_text(bytes, at + _C.SAVE.TITLE),
		saved_at_ms = bytes.decode_s64(at + _C.SAVE.SAVED_AT_MS),
	}

class_name EgregoreSeat
extends RefCounted
## A further player on this device. The game's class adds its [code]input[/code] and its [code]calls[/code].

## The server has admitted the player.
signal joined
## The server has refused or removed the player.
signal ended(reason: String)

const _C = preload("header.gd")
const _Native = preload("native.gd")

## The player's id, once it has joined.
var id := ""
## Whether it can move and call.
var is_joined := false

var _connection: EgregoreConnection
var _handle: int


func _init(connection: EgregoreConnection, handle: int) -> void:
	_connection = connection
	_handle = handle
	connection._seats.append(self)


## Gives up the seat.
func leave() -> void:
	is_joined = false
	if self in _connection._seats:
		_connection._seats.erase(self)
		_Native.check(EgregoreLibrary.invoke("leave", _handle))


func _update() -> void:
	var seat := _Native.zeros(_C.SEAT.SIZEOF)
	if self not in _connection._seats or not _Native.check(EgregoreLibrary.invoke("read_seat", _handle, seat)):
		return
	var was_joined := is_joined
	id = _Native.read_peer(seat, _C.SEAT.ID)
	is_joined = seat[_C.SEAT.IS_JOINED] != 0
	var refusal := _Native.read_text(seat, _C.SEAT.REFUSAL)
	if refusal:
		leave()
		_connection._emit_or_log(ended, refusal)
	elif is_joined and not was_joined:
		joined.emit()

class_name EgregoreAnswer
extends RefCounted
## The outcome of a call or a fetch. If that returns something, the answer also has a [code]value[/code].

signal _arrived

## Whether it has succeeded.
var ok := false
## Why it has failed, such as the text of the game's rejection.
var error := ""
## Whether a failed call may have run nevertheless, because only its answer is lost.
var may_have_run := false


func _read_value(_address: int) -> void:
	pass
